package io.balsa.spring;

import static io.balsa.testrules.StatefulSetModel.named;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.storage.metadata.OwnListEntry;
import io.balsa.spring.actuator.BalsaHealthAutoConfiguration;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.StatefulSetModel;
import io.balsa.testrules.StatefulSetModel.Policy;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** A StatefulSet rolls out applications with embedded nodes, gated by Actuator's readiness. */
@Tag("slow")
class ApplicationRolloutTest {
    private static final int MAX_PODS = 5;

    private final List<Integer> ports = LocalPorts.free(2 * MAX_PODS);

    @TempDir
    private Path directory;

    private Application start(String mode, int ordinal, String list, Path volume) {
        return start(mode, ordinal, list, volume, ports.get(MAX_PODS + ordinal));
    }

    private Application start(String mode, int ordinal, String list, Path volume, int clientPort) {
        TestPropertyValues values = TestPropertyValues.of(
                "balsa.mode=" + mode,
                "balsa.node-id=n" + ordinal,
                "balsa.data-directory=" + volume,
                "balsa.client-port=" + clientPort,
                "balsa.follow-node-list=true",
                "balsa.restore-lost-nodes=true",
                "balsa.workers=" + String.join(",", named(list, 'w')),
                "balsa.session.request-timeout=" + TestTimeouts.DEFAULT);
        for (int i = 0; i < list.length(); i++) {
            values = values.and("balsa.nodes.n" + i + "=127.0.0.1:" + ports.get(i));
        }
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        values.applyTo(context);
        context.register(BalsaAutoConfiguration.class, BalsaHealthAutoConfiguration.class);
        context.refresh();
        return new Application(context);
    }

    private record Application(AnnotationConfigApplicationContext context) implements StatefulSetModel.Pod {
        Session session() {
            return context.getBean(Session.class);
        }

        @Override
        public boolean isReady() {
            return context.getBean("balsaHealthIndicator", HealthIndicator.class)
                    .health()
                    .getStatus()
                    .equals(Status.UP);
        }

        @Override
        public void write(String value) {
            session().keyValues().put("tea", value);
        }

        @Override
        public String read() {
            return session().keyValues().get("tea").orElseThrow().text();
        }

        @Override
        public String members() {
            Configuration members = context.getBean(CoordinationNode.class).members();
            return members.allVoters().toString() + members.learners();
        }

        @Override
        public void stop() {
            context.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"PARALLEL, auto", "ORDERED_READY, embedded"})
    @Tag("full")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void aStatefulSetScalesAndReplacesItsVolumes(Policy policy, String mode) throws Exception {
        try (StatefulSetModel set = new StatefulSetModel(
                policy, directory, (ordinal, list, volume) -> start(mode, ordinal, list, volume))) {
            set.bootstrap();
            set.replaceVolumes();
            set.scaleUpAndDown();
            // Without a quorum, closing a session would wait for its timeout.
            for (int i = 0; i < MAX_PODS; i++) {
                ((Application) set.pod(i)).session().close();
            }
        }
    }

    /** Earlier versions stored no list entry. */
    @Test
    @Tag("full")
    void anUnlistedInstanceWithoutAListEntryBecomesAClientOnlyIfItNoLongerVotes() {
        Path volume = directory.resolve("n1");
        int portOfFirst = ports.get(MAX_PODS);
        try (var first = start("auto", 0, "vv", directory.resolve("n0")).context()) {
            try (var second = start("auto", 1, "vv", volume).context()) {
                second.getBean(CoordinationNode.class).awaitReady(TestTimeouts.DEFAULT);
            }
            OwnListEntry.delete(volume);
            assertThatThrownBy(() -> start("auto", 1, "v", volume, portOfFirst).stop())
                    .hasStackTraceContaining("still votes");

            try (var restarted = start("auto", 1, "v", volume).context()) {
                CoordinationNode leaving = restarted.getBean(CoordinationNode.class);
                leaving.awaitReady(TestTimeouts.DEFAULT);
                restarted.getBean(Session.class).close();
                CoordinationNode staying = first.getBean(CoordinationNode.class);
                MembershipChange removal = new MembershipChange.Remove(leaving.id());
                Awaitility.await().atMost(TestTimeouts.DEFAULT).untilAsserted(() -> assertThat(
                                staying.changeMembers(removal))
                        .succeedsWithin(TestTimeouts.DEFAULT));
            }
            OwnListEntry.delete(volume);
            try (var client = start("auto", 1, "v", volume, portOfFirst).context()) {
                assertThat(client.getBeansOfType(CoordinationNode.class)).isEmpty();
                client.getBean(Session.class).keyValues().put("tea", "green");
            }
        }
    }

    @Test
    void aWorkerMustBeOneOfTheNodes() {
        TestApplications.single()
                .withPropertyValues("balsa.workers=n7")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("balsa.workers is [n7]"));
    }
}
