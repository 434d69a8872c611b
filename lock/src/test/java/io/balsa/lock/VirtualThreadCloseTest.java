package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.LockLostException.Outcome;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An interrupt would close the socket of a virtual thread, while its database went on without the lock. */
@Timeout(TestTimeouts.TEST_SECONDS)
class VirtualThreadCloseTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final LockTimes LASTING = LockTimes.waitAtMost(HOUR).withTtl(HOUR);

    private static TestCluster cluster;
    private static Session observer;

    private final Session session = cluster.node("n1").openSession();
    private final DistributedLock locks = NativeLock.on(session);
    private final CompletableFuture<HeldLocks> started = new CompletableFuture<>();

    private Socket application;
    private Socket database;

    enum Close {
        LOCKS,
        SESSION,
        SESSION_ASYNC
    }

    @BeforeAll
    static void start() {
        cluster = TestCluster.inMemory(1);
        observer = cluster.node("n1").openSession();
    }

    @AfterAll
    static void stop() {
        observer.close();
        cluster.close();
    }

    @BeforeEach
    void connect() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            application = new Socket(server.getInetAddress(), server.getLocalPort());
            database = server.accept();
        }
    }

    @AfterEach
    void nothingIsLeft() throws IOException {
        application.close();
        database.close();
        session.close();
        await().until(() -> observer.locks().list("").isEmpty());
    }

    private CompletableFuture<LockLostException> begin(LockTimes times, LockedWork<?, Exception> work) {
        CompletableFuture<LockLostException> call = CompletableFuture.supplyAsync(
                () -> catchThrowableOfType(LockLostException.class, () -> locks.withLock(List.of("a"), times, work)),
                Thread::startVirtualThread);
        started.join();
        return call;
    }

    private int statement(HeldLocks held) throws IOException {
        started.complete(held);
        return application.getInputStream().read();
    }

    /** Returns when the work has been notified, and the close waits for it. */
    private Thread beginClose(Close close) {
        CompletableFuture<Void> notified = new CompletableFuture<>();
        started.join().onLost(() -> notified.complete(null));
        Thread closing = Thread.ofPlatform().start(() -> {
            switch (close) {
                case LOCKS -> locks.close();
                case SESSION -> session.close();
                case SESSION_ASYNC -> session.closeAsync().join();
            }
        });
        notified.join();
        await().until(() -> closing.getState() != Thread.State.RUNNABLE);
        return closing;
    }

    @ParameterizedTest
    @EnumSource
    void aStatementFinishesUnderItsLock(Close close) throws Exception {
        CompletableFuture<LockLostException> call = begin(LASTING, this::statement);
        Thread closing = beginClose(close);
        assertThat(started.join().isValid()).isFalse();
        assertThat(application.isClosed()).isFalse();
        assertThat(observer.locks().show("a").isHeld()).isTrue();
        database.getOutputStream().write(7);
        closing.join();
        assertThat(call.join().result()).contains(7);
    }

    @Test
    void soDoesOneInsideWhileHeld() throws Exception {
        CompletableFuture<LockLostException> call =
                begin(LASTING, held -> WhileHeld.runWhileHeld(held.lease("a"), () -> statement(held))
                        .isHeldToTheEnd());
        Thread closing = beginClose(Close.LOCKS);
        assertThat(application.isClosed()).isFalse();
        database.getOutputStream().write(7);
        closing.join();
        assertThat(call.join().result()).contains(false);
    }

    @Test
    void aLossInterruptsTheStatement() {
        CompletableFuture<LockLostException> call = begin(LASTING, this::statement);
        LockLease lease = started.join().lease("a");
        observer.locks().release(LockId.parse(lease.id()));
        assertThat(lease.renew(HOUR)).isFalse();
        assertThat(call.join()).hasCauseInstanceOf(SocketException.class);
    }

    @Test
    void soDoesTheMaximumHoldTime() {
        assertThat(begin(LASTING.holdAtMost(Duration.ofMillis(500)), this::statement)
                        .join())
                .hasCauseInstanceOf(SocketException.class);
    }

    @Test
    void workThatClosesItsOwnLocksIsInterruptedSinceTheyAreReleased() {
        CompletableFuture<LockLostException> call = begin(LASTING, held -> {
            started.complete(held);
            locks.close();
            return Thread.currentThread().isInterrupted();
        });
        assertThat(call.join().result()).contains(true);
    }

    @Tag("slow")
    @Tag("full")
    @ParameterizedTest
    @EnumSource(names = {"LOCKS", "SESSION"})
    void workThatOnlyWaitsIsInterruptedInTheEndAndCleansUpUnderItsLock(Close close) throws Exception {
        CompletableFuture<LockLostException> call = begin(LASTING, held -> {
            try {
                started.complete(held);
                new CountDownLatch(1).await();
                return false;
            } catch (InterruptedException _) {
                return observer.locks().show("a").isHeld();
            }
        });
        beginClose(close).join();
        assertThat(call.join().outcome()).isEqualTo(Outcome.RETURNED);
        assertThat(call.join().result()).contains(true);
    }
}
