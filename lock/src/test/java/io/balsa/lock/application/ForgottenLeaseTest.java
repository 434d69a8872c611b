package io.balsa.lock.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.statemachine.node.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A lock that renews itself, and whose lease the application has lost. */
class ForgottenLeaseTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    private List<String> warnings() {
        System.gc();
        return List.copyOf(log.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(message -> message.contains("has forgotten its lease"))
                .toList();
    }

    private static void acquireAndForget(DistributedLock locks) {
        locks.acquire("forgotten", TTL);
    }

    @Test
    void isToldWithThePlaceAndStaysHeld() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.lock.BackendLease");
        log.start();
        logger.addAppender(log);
        try (TestCluster cluster = TestCluster.inMemory(1);
                Session session = Session.connect(cluster.clientAddresses());
                DistributedLock locks = NativeLock.on(session, LockOptions.renewing());
                LockLease kept = locks.acquire("kept", TTL)) {
            acquireAndForget(locks);
            await().atMost(TestTimeouts.DEFAULT).until(() -> !warnings().isEmpty());
            assertThat(warnings()).singleElement().satisfies(warning -> assertThat(warning)
                    .contains("lock 'forgotten'", "ForgottenLeaseTest.acquireAndForget(ForgottenLeaseTest.java:"));
            assertThat(locks.isLocked("forgotten")).isTrue();
            assertThat(kept.isValid()).isTrue();
        } finally {
            logger.detachAppender(log);
        }
    }
}
