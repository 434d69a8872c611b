package io.balsa.spring.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.spring.TestApplications;
import io.balsa.spring.actuator.BalsaHealthAutoConfiguration;
import io.balsa.statemachine.node.CoordinationNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** An application whose node has lost its directory rejoins without an operator. */
@Tag("slow")
class LostDataTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final TestApplications cluster = TestApplications.of(3);

    @TempDir
    private Path directory;

    private ApplicationContextRunner application(int number) {
        return cluster.runner(number)
                .withConfiguration(AutoConfigurations.of(BalsaHealthAutoConfiguration.class))
                .withPropertyValues(
                        "balsa.in-memory=false",
                        "balsa.data-directory=" + directory.resolve("n" + number),
                        "balsa.network.election-timeout=500ms",
                        "balsa.restore-lost-nodes=true");
    }

    private static Status liveness(ApplicationContext application) {
        return application
                .getBean("balsaNodeHealthIndicator", HealthIndicator.class)
                .health()
                .getStatus();
    }

    private static void awaitReady(ApplicationContext application) {
        CoordinationNode node = application.getBean(CoordinationNode.class);
        Awaitility.await().atMost(PATIENCE).ignoreExceptions().until(() -> {
            node.awaitReady(Duration.ofSeconds(1));
            return true;
        });
    }

    @Test
    void withoutTheSettingTheProbeAsksForARestartAndWithItOneStartIsEnough() {
        application(1).run(first -> application(2).run(second -> {
            application(3).run(third -> {
                awaitReady(first);
                awaitReady(second);
                awaitReady(third);
            });
            Files.move(directory.resolve("n3"), directory.resolve("corrupt"));

            application(3).withPropertyValues("balsa.restore-lost-nodes=false").run(empty -> Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> liveness(empty).equals(Status.DOWN)));
            Files.move(directory.resolve("n3"), directory.resolve("rejected"));
            application(3).run(restarted -> {
                assertThat(liveness(restarted)).isEqualTo(Status.UP);
                awaitReady(restarted);
            });
        }));
    }

    @Test
    void pendingChangesNameTheProperties() {
        application(2).run(second -> application(3).run(third -> {
            application(1).run(LostDataTest::awaitReady);
            application(1)
                    .withPropertyValues("balsa.follow-node-list=true", "balsa.nodes.n4=127.0.0.1:" + LocalPorts.free())
                    .run(first -> Awaitility.await().atMost(PATIENCE).untilAsserted(() -> {
                        CoordinationNode node = first.getBean(CoordinationNode.class);
                        assertThat(node.transferLeadership(node.id())).succeedsWithin(PATIENCE);
                        assertThat(node.health().findings()).anyMatch(finding -> finding.detail()
                                .contains("n2, n3 must run with balsa.follow-node-list"));
                    }));
        }));
    }
}
