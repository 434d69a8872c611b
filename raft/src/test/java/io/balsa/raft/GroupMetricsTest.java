package io.balsa.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.testrules.TestTimeouts;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The metrics of groups in the registry of an application. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class GroupMetricsTest {
    private static final Duration WAIT = TestTimeouts.DEFAULT;

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private RaftGroup<WordStore> start(RaftGroups host, String name) {
        RaftGroup<WordStore> group = host.startOnDisk(name, WordStore::new);
        new GroupMetrics(group).bindTo(registry);
        group.propose(name.getBytes(UTF_8)).join();
        return group;
    }

    private double gauge(String name, String group) {
        return registry.get(name)
                .tags("cluster", "shop", "node", "n1", "group", group)
                .gauge()
                .value();
    }

    @Test
    void eachGroupHasItsOwnMetersUntilItCloses(@TempDir Path directory) {
        try (RaftGroups host = RaftGroups.builder("n1")
                .clusterId("shop")
                .member("n1", "127.0.0.1:" + LocalPorts.free())
                .requestTimeout(WAIT)
                .dataDirectory(directory.resolve("n1"))
                .open()) {
            RaftGroup<WordStore> teas = start(host, "teas");
            start(host, "coffees");
            teas.changeMembers(new MembershipChange.AddLearner(NodeId.of("n2"), "127.0.0.1:" + LocalPorts.free()))
                    .join();
            // Actuator and JMX read one meter, and no other.
            Awaitility.await()
                    .atMost(WAIT)
                    .ignoreExceptions()
                    .until(() -> gauge("balsa.raft.follower.silence", "teas") > 0);
            double silence = gauge("balsa.raft.follower.silence", "teas");
            Awaitility.await().atMost(WAIT).until(() -> gauge("balsa.raft.follower.silence", "teas") > silence);
            Awaitility.await().atMost(WAIT).untilAsserted(() -> {
                assertThat(gauge("balsa.raft.members", "teas")).isEqualTo(2);
                assertThat(registry.find("balsa.raft.follower.lag")
                                .tags("group", "teas", "member", "n2")
                                .gauge())
                        .isNotNull();
                assertThat(gauge("balsa.raft.members", "coffees")).isEqualTo(1);
                assertThat(registry.get("balsa.raft.log.sync")
                                .tag("group", "teas")
                                .timer()
                                .count())
                        .isPositive();
            });

            teas.close();
            assertThat(registry.getMeters()).isNotEmpty().allMatch(meter -> "coffees"
                    .equals(meter.getId().getTag("group")));

            start(host, "teas");
            assertThatThrownBy(() -> new GroupMetrics(teas).bindTo(registry)).hasMessageContaining("is closed");
            Awaitility.await().atMost(WAIT).until(() -> gauge("balsa.raft.leader.known", "teas") == 1);
        }
        assertThat(registry.getMeters()).isEmpty();
    }
}
