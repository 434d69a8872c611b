package io.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.NativeLock;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;

/** Each repetition leaves the cluster in ruins, and the next one must not notice. */
@BalsaCluster(nodes = 3)
@Tag("slow")
class IsolationTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private static Session ofClass;

    @BeforeAll
    static void prepare(Session session) {
        ofClass = session;
        session.keyValues().put("seed", "kept");
    }

    @RepeatedTest(2)
    void startsFromAHealthyCluster(Session session, DistributedLock locks, TestCluster cluster) {
        assertThat(session).isNotSameAs(ofClass);
        assertThat(ofClass.keyValues().get("seed")).isPresent();
        cluster.nodes().forEach(node -> cluster.node(node).awaitReady(TestTimeouts.DEFAULT));
        assertThat(session.locks().list("")).isEmpty();

        locks.acquire("of the parameter", HOUR);
        NativeLock.on(cluster.openSession()).acquire("of a forgotten session", HOUR);
        cluster.client("killed").locks().acquire("of a killed client", HOUR);
        cluster.client("cut").locks().acquire("of a client that is cut off", HOUR);
        cluster.kill(cluster.client("killed"));
        cluster.cutOff(cluster.client("cut"));
        cluster.stop("n1");
        cluster.cutOff("n2");
        Thread.currentThread().interrupt();
    }
}
