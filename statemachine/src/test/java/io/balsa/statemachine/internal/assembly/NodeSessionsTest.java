package io.balsa.statemachine.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionState;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Sessions whose node is closed before them. */
class NodeSessionsTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final Logger logger = (Logger) LoggerFactory.getLogger(NodeSessions.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final TestCluster cluster = TestCluster.inMemory(1);
    private final CoordinationNode node = cluster.node("n1");

    @BeforeEach
    void capture() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void end() {
        logger.detachAppender(log);
        cluster.close();
    }

    /** Otherwise each request would wait for a node that can't answer, also the request that closes the session. */
    @Test
    void endWithTheNodeAndSaySo() {
        Session session = node.openSession();
        long id = session.id();
        assertThat(session.locks().acquire("lock", TTL, Duration.ZERO)).isPresent();
        CompletableFuture<Optional<LockGrant>> waiting = session.locks().acquireAsync("lock", TTL, TTL.multipliedBy(6));

        node.close();
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(session.remaining()).isZero();
        assertThatThrownBy(() -> waiting.get(TestTimeouts.DEFAULT_SECONDS, TimeUnit.SECONDS))
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageContaining("session " + id + " is closed");
        assertThatThrownBy(() -> session.keyValues().put("key", "value"))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("session " + id + " is closed");
        assertThat(log.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage)
                .asString()
                .contains("node n1 was closed before its session " + id, "close sessions before their node");
        session.close();
    }

    @Test
    void sessionsThatWereClosedBeforeAreIgnored() {
        node.openSession().close();
        node.close();
        assertThat(log.list).isEmpty();
        assertThatThrownBy(node::openSession)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("node n1 is closed");
    }
}
