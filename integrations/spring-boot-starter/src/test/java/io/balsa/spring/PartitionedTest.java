package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.Partition;
import io.balsa.spring.internal.held.Elections;
import io.balsa.spring.metrics.BalsaMetricsAutoConfiguration;
import io.balsa.statemachine.session.KeyValue;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("slow")
class PartitionedTest extends OneNodeTest {
    static class Relay implements DisposableBean {
        final CountDownLatch started = new CountDownLatch(3);
        volatile boolean isDestroyed;

        @Partitioned(name = "outbox", count = "${outbox.partitions}", instanceId = "relay-0")
        void relay(Partition partition) throws InterruptedException {
            started.countDown();
            partition.awaitRevocation(Duration.ofHours(1));
            partition.checkpoint(isDestroyed ? -1 : 7);
        }

        @Override
        public void destroy() {
            isDestroyed = true;
        }
    }

    private static ApplicationContextRunner application(String count) {
        return new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(BalsaAutoConfiguration.class, BalsaMetricsAutoConfiguration.class))
                .withPropertyValues(
                        "balsa.mode=client", "balsa.nodes=" + node.clientAddress(), "outbox.partitions=" + count)
                .withBean(Relay.class);
    }

    @Test
    void runsForEachPartitionAndStopsBeforeItsBeanAndTheSession() {
        application("3").run(context -> {
            context.getBean(Relay.class).started.await();
            MeterRegistry meters = new SimpleMeterRegistry();
            context.getBean("balsaPartitionMeters", MeterBinder.class).bindTo(meters);
            assertThat(meters.get("balsa.partitions.owned")
                            .tag("group", "outbox")
                            .gauge()
                            .value())
                    .isEqualTo(3);
        });

        assertThat(observer.keyValues().get("partition/outbox/checkpoint/2").map(KeyValue::text))
                .contains("7");
    }

    @Test
    void theCountersOutlastAStopAndEndWithTheContext() {
        MeterRegistry meters = new SimpleMeterRegistry();
        application("3").run(context -> {
            context.getBean("balsaPartitionMeters", MeterBinder.class).bindTo(meters);
            FunctionCounter assigned = meters.get("balsa.partitions.assigned").functionCounter();
            await().until(() -> assigned.count() == 3);
            PartitionedMethods methods = context.getBean(PartitionedMethods.class);
            methods.stop();
            assertThat(assigned.count()).isEqualTo(3);
            assertThat(meters.get("balsa.partitions.owned").gauge().value()).isZero();
            methods.start();
            await().until(() -> assigned.count() == 6);
        });
        assertThat(meters.getMeters()).isEmpty();
    }

    @Test
    void anInvalidCountFailsTheStart() {
        application("many").run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("Relay.relay")
                .hasStackTraceContaining("the count 'many' is not an integer"));
    }

    static class WithoutUnits {
        @Partitioned(name = "units", count = "1", restartWait = "${wait:0}", revocationTimeout = "${timeout:1s}")
        void work(Partition partition) {}
    }

    @Test
    void aTimeWithoutAUnitFailsTheStart() {
        for (String property : new String[] {"wait=60", "timeout=60"}) {
            application("1")
                    .withBean(WithoutUnits.class)
                    .withPropertyValues(property)
                    .run(context -> assertThat(context).getFailure().hasStackTraceContaining("has no unit: '60'"));
        }
    }

    static class Report {
        private final CountDownLatch started = new CountDownLatch(4);

        @Partitioned(name = "report", count = "4", instanceId = "${id}", restartWait = "1h")
        @LeaderOnly("reports")
        void write(Partition partition) throws InterruptedException {
            started.countDown();
            partition.awaitRevocation(Duration.ofHours(1));
        }

        long missing() {
            return started.getCount();
        }
    }

    @Test
    void withLeaderOnlyAllPartitionsFollowTheLeader() {
        ApplicationContextRunner reports = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class))
                .withPropertyValues(
                        "balsa.mode=client", "balsa.nodes=" + node.clientAddress(), "balsa.leadership.ttl=2m")
                .withBean(Report.class);
        reports.withPropertyValues("id=a").run(leader -> {
            await().until(() -> leader.getBean(Report.class).missing() == 0);
            reports.withPropertyValues("id=b").run(other -> {
                assertThat(other.getBean(PartitionedMethods.class).find("report"))
                        .isEmpty();
                leader.getBean(Elections.class).stop();
                await().until(() -> other.getBean(Report.class).missing() == 0);
            });
        });
    }
}
