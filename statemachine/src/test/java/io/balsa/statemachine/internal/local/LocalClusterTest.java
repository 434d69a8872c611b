package io.balsa.statemachine.internal.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The operations that tests of applications use on a cluster in the JVM. */
@Tag("slow")
class LocalClusterTest {
    private static final Duration LONG_WAIT = TestTimeouts.DEFAULT;
    /** A request may have to wait for an election. */
    private static final SessionOptions PATIENT =
            SessionOptions.builder().requestTimeout(LONG_WAIT).build();

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void nodesThatAreStoppedAndStartedAgainRememberTheState() {
        try (LocalCluster cluster = LocalCluster.start(3);
                Session session = Session.connect(cluster.clientAddresses(), PATIENT)) {
            session.keyValues().put("color", bytes("red"));
            cluster.ids().forEach(cluster::stop);
            assertThat(cluster.leader()).isEmpty();
            assertThatThrownBy(() -> cluster.stop("n1"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("node n1 does not run");

            cluster.ids().forEach(cluster::start);

            assertThat(session.keyValues().get("color").orElseThrow().value()).isEqualTo(bytes("red"));
        }
    }

    @Test
    void anotherNodeLeadsWhenTheLeaderIsCutOff() {
        try (LocalCluster cluster = LocalCluster.start(3);
                Session session = Session.connect(cluster.clientAddresses(), PATIENT)) {
            String first = cluster.awaitLeader(LONG_WAIT);
            cluster.cutOff(first);
            assertThat(cluster.awaitLeader(LONG_WAIT)).isNotEqualTo(first);
            session.keyValues().put("color", bytes("blue"));

            cluster.reconnect(first);
            cluster.ids().stream().filter(id -> !id.equals(first)).findFirst().ifPresent(cluster::stop);
            assertThat(session.keyValues().get("color").orElseThrow().value()).isEqualTo(bytes("blue"));
        }
    }

    @Test
    void aClusterThatIsNotClosedLetsTheJvmEnd() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (LocalCluster cluster = LocalCluster.start(3)) {
            cluster.awaitLeader(LONG_WAIT);
            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> thread.getName().startsWith("balsa-") && !before.contains(thread))
                    .isNotEmpty()
                    .allMatch(Thread::isDaemon);
        }
    }

    @Test
    void anUnknownNodeIsNamedWithTheKnownOnes() {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            assertThatThrownBy(() -> cluster.cutOff("n2"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("there is no node n2 among [n1]");
        }
        assertThatThrownBy(() -> LocalCluster.start(0)).hasMessage("a cluster has at least one node, not 0");
    }
}
