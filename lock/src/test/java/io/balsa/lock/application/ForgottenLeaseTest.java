package io.balsa.lock.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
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

    /** The warning comes from the thread that renews all leases. */
    @Test
    @Tag("slow")
    void anAppenderThatHangsInTheWarningDelaysNoRenewal() throws Exception {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> gate = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> hanging = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                entered.complete(null);
                gate.join();
            }
        };
        hanging.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.lock.BackendLease");
        boolean wasDirect = Boolean.getBoolean(Log.DIRECT);
        System.clearProperty(Log.DIRECT);
        logger.addAppender(hanging);
        try (TestCluster cluster = TestCluster.inMemory(1);
                Session session = Session.connect(cluster.clientAddresses());
                DistributedLock locks = NativeLock.on(session, LockOptions.renewing());
                DistributedLock others = NativeLock.on(session, LockOptions.renewing());
                LockLease kept = locks.acquire("kept", TTL)) {
            acquireAndForget(locks);
            await().until(() -> {
                System.gc();
                return entered.isDone();
            });

            // Waits for a whole TTL.
            assertThat(others.tryAcquire("forgotten", TTL, TTL)).isEmpty();
            assertThat(kept.isValid()).isTrue();
        } finally {
            gate.complete(null);
            logger.detachAppender(hanging);
            await().until(() -> Log.blockedNanos() == 0);
            System.setProperty(Log.DIRECT, Boolean.toString(wasDirect));
        }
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
