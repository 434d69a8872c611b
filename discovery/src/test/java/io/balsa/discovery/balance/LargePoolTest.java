package io.balsa.discovery.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.discovery.ServiceUpdate.Changed;
import io.balsa.discovery.ServiceUpdate.Kind;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Single changes of a service with many instances. */
class LargePoolTest {
    private static Service service(LoadBalancingStrategy strategy, Duration slowStart) {
        return new Service(LoadBalancerConfig.defaults().withStrategy(strategy).withSlowStart(slowStart));
    }

    private static void change(Service service, Kind kind, ServiceInstance instance) {
        service.pool.update(new Changed(kind, instance, 1));
    }

    /** A rebuild allocates for each member, so the bytes count the work. */
    @ParameterizedTest
    @EnumSource(names = {"ROUND_ROBIN", "LEAST_CONNECTION", "RANDOM"})
    void aRollingDeploymentCostsTheSamePerChangeAtAnySize(LoadBalancingStrategy strategy) {
        assertThat(bytesOfDeployment(strategy, 10_000)).isLessThan(2 * bytesOfDeployment(strategy, 1_000));
    }

    private static long bytesOfDeployment(LoadBalancingStrategy strategy, int size) {
        Service service = service(strategy, Duration.ZERO).list(Service.equal(size));
        com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 500; i++) {
            change(service, Kind.REMOVED, Service.instance("i" + i));
            service.timer.pass(Duration.ofMillis(100));
            change(service, Kind.ADDED, Service.instance("new" + i));
            service.timer.pass(Duration.ofMillis(100));
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUND_ROBIN", "LEAST_CONNECTION", "RANDOM"})
    void eachChangeCountsAtOnce(LoadBalancingStrategy strategy) {
        Service service = service(strategy, Duration.ZERO).list(Service.equal(400));

        change(service, Kind.REMOVED, Service.instance("i0"));
        change(service, Kind.UPDATED, Service.instance("i1").withStatus(ServiceStatus.UNHEALTHY));
        change(service, Kind.UPDATED, Service.instance("i2").withWeight(0));
        change(service, Kind.UPDATED, Service.instance("i3").withWeight(4));
        change(service, Kind.ADDED, Service.instance("new").withWeight(5));
        change(service, Kind.UPDATED, Service.instance("new").withWeight(2));
        change(service, Kind.ADDED, Service.instance("gone"));
        change(service, Kind.REMOVED, Service.instance("gone"));

        for (Duration time : List.of(Duration.ZERO, Duration.ofSeconds(1))) {
            service.timer.pass(time);
            Map<String, Integer> choices = service.choices(402 * 500);
            assertThat(choices).doesNotContainKeys("i0", "i1", "i2", "gone").hasSize(398);
            assertThat(choices.get("i3")).isBetween(1_800, 2_200);
            assertThat(choices.get("new")).isBetween(880, 1_120);
        }
        assertThat(service.timer.tasks()).isZero();
    }

    @Test
    void aNewInstanceStartsSlowly() {
        Service service = service(LoadBalancingStrategy.ROUND_ROBIN, Duration.ofSeconds(30));
        service.list(Service.equal(400));

        change(service, Kind.ADDED, Service.instance("new"));

        assertThat(service.choices(400_000).get("new")).isBetween(60, 140);
        service.timer.pass(Duration.ofSeconds(35));
        assertThat(service.choices(401_000)).containsEntry("new", 1_000);
    }

    @Test
    void aKeyHasTheSameInstanceAsInAProcessThatHasJustListedThem() {
        List<ServiceInstance> instances = new ArrayList<>(Service.equal(300));
        Service changed =
                service(LoadBalancingStrategy.CONSISTENT_HASH, Duration.ZERO).list(instances);

        change(changed, Kind.REMOVED, instances.remove(7));
        instances.add(Service.instance("new"));
        change(changed, Kind.ADDED, Service.instance("new"));
        instances.set(0, instances.get(0).withWeight(3));
        change(changed, Kind.UPDATED, instances.get(0));

        Service listed =
                service(LoadBalancingStrategy.CONSISTENT_HASH, Duration.ZERO).list(instances);
        for (int i = 0; i < 20_000; i++) {
            CallRequest request = CallRequest.withKey("customer-" + i);
            assertThat(changed.choose(request).id())
                    .isEqualTo(listed.choose(request).id());
        }
    }

    @Test
    void aFilterAppliesToEachChangeAtOnce() {
        Service service = new Service(
                        LoadBalancerConfig.defaults().withSlowStart(Duration.ZERO),
                        InstanceFilter.any().withVersion("2"),
                        1)
                .list(Service.equal(400).stream()
                        .map(instance -> instance.withVersion("2"))
                        .toList());

        change(service, Kind.UPDATED, Service.instance("i0").withVersion("3"));
        change(service, Kind.ADDED, Service.instance("old"));
        change(service, Kind.ADDED, Service.instance("upgraded"));
        change(service, Kind.UPDATED, Service.instance("upgraded").withVersion("2"));

        assertThat(service.choices(20_000)).containsKey("upgraded").doesNotContainKeys("i0", "old");
    }
}
