package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.lock.internal.observers.EnclosingTransactions;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.SessionWork;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionListener;
import io.balsa.statemachine.session.SessionState;
import io.balsa.testrules.TestTimeouts;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An application closes only its session. The work under its locks stops before another holder begins. */
class SessionCloseTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Executor OWN_THREAD =
            task -> DaemonThreads.create("application", task).start();

    private static TestCluster cluster;
    private static Session observer;

    private final Session session = cluster.node("n1").openSession();
    private final List<SessionWork> work = new CopyOnWriteArrayList<>();

    /** A wrapper, as a framework injects one. It notes the work that the session is to stop. */
    private final Session wrapped = (Session) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Session.class}, (proxy, method, arguments) -> {
                if (method.getName().equals("addListener") && arguments[0] instanceof SessionWork added) {
                    work.add(added);
                }
                return method.invoke(session, arguments);
            });

    private final DistributedLock locks = NativeLock.on(wrapped);
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<LockLease> elected = new CompletableFuture<>();
    private final CompletableFuture<RequestException> ended = new CompletableFuture<>();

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

    @AfterEach
    void nothingIsLeft() {
        session.close();
        await().until(() -> observer.locks().list("").isEmpty());
    }

    private void close(boolean isAsync) {
        if (isAsync) {
            session.closeAsync().join();
        } else {
            session.close();
        }
    }

    private LeaderElection lead(Runnable onElected, Runnable onDeposed) {
        LeaderElection election = LeaderElection.of(wrapped, "election", "one", HOUR);
        election.keepCampaigning(new LeadershipListener() {
            @Override
            public void onElected(LockLease lease) {
                elected.complete(lease);
                started.complete(null);
                onElected.run();
            }

            @Override
            public void onDeposed() {
                onDeposed.run();
            }

            @Override
            public void onEnd(RequestException cause) {
                ended.complete(cause);
            }
        });
        started.join();
        return election;
    }

    /** Whether a close on the calling thread would have to wait. It stops the work, as the close does. */
    private boolean wouldWait() {
        AtomicInteger waits = new AtomicInteger();
        var unused = SessionWork.stopAll(work, wait -> waits.incrementAndGet());
        return waits.get() > 0;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWorkOfWithLockIsInterruptedWhileTheSessionIsStillOpen(boolean isAsync) {
        CompletableFuture<SessionState> atInterrupt = new CompletableFuture<>();
        CompletableFuture<Boolean> call = CompletableFuture.supplyAsync(
                () -> locks.withLock("a", HOUR, held -> {
                    try {
                        started.complete(null);
                        new CountDownLatch(1).await();
                        return false;
                    } catch (InterruptedException e) {
                        return atInterrupt.complete(session.state());
                    }
                }),
                OWN_THREAD);
        started.join();
        close(isAsync);
        assertThat(atInterrupt).isCompletedWithValue(SessionState.CONNECTED);
        assertThatThrownBy(call::join)
                .hasCauseInstanceOf(LockLostException.class)
                .hasMessageContaining("its session was closed");
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
    }

    @Test
    void workThatIgnoresTheCloseIsAwaitedOnlyForAWhile() {
        CompletableFuture<Void> hanging = new CompletableFuture<>();
        CompletableFuture<Void> call = locks.withLock("a", HOUR, held -> hanging);
        assertThat(wouldWait()).isTrue();
        assertThat(observer.locks().show("a").isHeld()).isTrue();
        session.close();
        assertThatThrownBy(call::join).hasCauseInstanceOf(LockLostException.class);
        assertThat(observer.locks().show("a").isHeld()).isFalse();
    }

    @Test
    void workThatHasFinishedUnnoticedIsNeitherStoppedNorAwaited() {
        Thread caller = Thread.currentThread();
        AtomicBoolean isFinished = new AtomicBoolean();
        // Only this thread sees the end, as if the next poll were not yet due.
        Future<Void> task = new FutureTask<>(() -> null) {
            @Override
            public boolean isDone() {
                return isFinished.get() && Thread.currentThread() == caller;
            }
        };
        AtomicReference<LockScope> scope = new AtomicReference<>();
        Future<Void> returned = locks.withLock("a", HOUR, held -> {
            scope.set((LockScope) held);
            return task;
        });
        assertThat(returned).isSameAs(task);
        isFinished.set(true);
        assertThat(wouldWait()).isFalse();
        assertThat(scope.get().isRevoked()).isFalse();
    }

    @Test
    void theThreadOfATransactionWaitsForTheFutureThatItsWorkHasReturned() {
        CompletableFuture<Void> running = new CompletableFuture<>();
        CompletableFuture<Void> call;
        try (Registration transaction = EnclosingTransactions.install(new OpenTransaction())) {
            assertThat(transaction).isNotNull();
            call = locks.withLock("a", HOUR, held -> running);
        }
        assertThat(wouldWait()).isTrue();
        assertThatThrownBy(call::join).hasCauseInstanceOf(LockLostException.class);
        running.complete(null);
        assertThat(wouldWait()).isFalse();
    }

    /** Keeps every lock, and never completes. */
    private static final class OpenTransaction implements EnclosingTransactions {
        @Override
        public boolean keeps(DistributedLock locks, String key) {
            return false;
        }

        @Override
        public Optional<Share> reenter(DistributedLock locks, String key) {
            return Optional.empty();
        }

        @Override
        public Registration checkCommits(LockScope scope, Collection<String> keys) {
            return () -> {};
        }

        @Override
        public boolean keep(LockScope scope, Collection<String> keys, CompletionStage<?> work) {
            return true;
        }
    }

    @Test
    void noNewWorkBeginsDuringTheClose() {
        LockLease blocker = NativeLock.on(observer).acquire("a", HOUR);
        CompletableFuture<Void> waiting = locks.withLockAsync("a", HOUR, held -> {
            started.complete(null);
            return started;
        });
        await().until(() -> observer.locks().show("a").waiterCount() == 1);
        assertThat(wouldWait()).isFalse();
        blocker.close();
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> locks.withLock("b", HOUR, held -> started.complete(null)))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("session " + session.id() + " is closed");
        assertThat(started).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLeaderStopsUnderItsLockAndCanStillUseOtherLocks(boolean isAsync) {
        CompletableFuture<Boolean> wasHeld = new CompletableFuture<>();
        lead(
                () -> {},
                () -> locks.withLock(
                        "flush",
                        HOUR,
                        held -> wasHeld.complete(
                                observer.locks().show("election").isHeld())));
        close(isAsync);
        assertThat(wasHeld).isCompletedWithValue(true);
        assertThat(observer.locks().show("election").isHeld()).isFalse();
        assertThat(ended.join()).hasMessageContaining("is closed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void workDoesNotWaitForItself(boolean isAsync) {
        CompletableFuture<Boolean> waits = new CompletableFuture<>();
        Supplier<CompletableFuture<Void>> closing = () -> {
            waits.complete(wouldWait());
            session.close();
            return CompletableFuture.completedFuture(null);
        };
        assertThatThrownBy(() -> (isAsync
                                ? locks.withLockAsync("a", HOUR, held -> closing.get())
                                : locks.withLock("a", HOUR, held -> closing.get()))
                        .join())
                .hasMessageContaining("its session was closed");
        assertThat(waits).isCompletedWithValue(false);
    }

    @Test
    void aLeaderDoesNotWaitForItself() {
        CompletableFuture<Boolean> waits = new CompletableFuture<>();
        lead(
                () -> {
                    waits.complete(wouldWait());
                    session.close();
                },
                () -> {});
        assertThat(ended).succeedsWithin(TestTimeouts.DEFAULT);
        assertThat(waits).isCompletedWithValue(false);
    }

    @Test
    void aLeaderThatHasOutlastedTheCloseOfItsElectionIsNotAwaitedAgain() {
        CompletableFuture<Void> hanging = new CompletableFuture<>();
        LeaderElection election = lead(() -> {}, hanging::join);
        try {
            assertThat(wouldWait()).isTrue();
            election.close(Duration.ZERO);
            assertThat(wouldWait()).isFalse();
            assertThat(observer.locks().show("election").isHeld()).isTrue();
        } finally {
            hanging.complete(null);
        }
    }

    /** The listener hangs, as {@code System.exit} does while a shutdown hook runs. */
    @ParameterizedTest
    @ValueSource(strings = {"lost before", "lost meanwhile", "resigned, then lost"})
    void aLeaderIsAwaitedOnlyWhileItsLeaseIsValid(String when) {
        CompletableFuture<Void> deposed = new CompletableFuture<>();
        CompletableFuture<Void> hanging = new CompletableFuture<>();
        LeaderElection election = lead(() -> {}, () -> {
            deposed.complete(null);
            hanging.join();
        });
        try {
            Leadership leadership = (Leadership) elected.join();
            if (when.equals("lost meanwhile")) {
                assertThat(wouldWait()).isTrue();
            } else if (when.startsWith("resigned")) {
                leadership.close();
            }
            observer.locks().release(LockId.parse(leadership.id()));
            assertThat(leadership.lease.renew(HOUR)).isFalse();
            deposed.join();
            if (when.equals("lost before")) {
                assertThat(wouldWait()).isFalse();
            }
            assertThat(CompletableFuture.runAsync(() -> election.close(HOUR), OWN_THREAD))
                    .succeedsWithin(TestTimeouts.DEFAULT);
            assertThat(wouldWait()).isFalse();
        } finally {
            hanging.complete(null);
        }
    }

    @Test
    void aListenerThatHearsOfTheEndOfItsCampaignIsNotAwaited() {
        CompletableFuture<Void> hanging = new CompletableFuture<>();
        CompletableFuture<Void> listener = ended.thenRun(hanging::join);
        LeaderElection election = lead(() -> {}, () -> {});
        try {
            session.close();
            await().until(ended::isDone);
            assertThat(CompletableFuture.runAsync(() -> election.close(HOUR), OWN_THREAD))
                    .succeedsWithin(TestTimeouts.DEFAULT);
            assertThat(listener).isNotDone();
        } finally {
            hanging.complete(null);
        }
    }

    @Test
    void aSecondCloseFromTheStoppingWorkDoesNothing() {
        CompletableFuture<SessionState> after = new CompletableFuture<>();
        lead(() -> {}, () -> {
            session.close();
            after.complete(session.state());
        });
        session.close();
        assertThat(after).isCompletedWithValue(SessionState.CONNECTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSecondCloseFromElsewhereReturnsWhenTheSessionHasEnded(boolean isAsync) {
        locks.acquire("plain", HOUR);
        var unused = locks.withLock("a", HOUR, held -> new CompletableFuture<Void>());
        CompletableFuture<Void> first = session.closeAsync();
        close(isAsync);
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        await().until(first::isDone);
        assertThat(observer.locks().list("")).isEmpty();
    }

    @Test
    void aSecondCloseFromTheWorkOfWithLockDoesNotWaitForTheFirst() {
        CompletableFuture<Void> mayStop = new CompletableFuture<>();
        lead(() -> {}, mayStop::join);
        CompletableFuture<Void> first = session.closeAsync();
        boolean isDone = locks.withLock("a", HOUR, held -> session.closeAsync().isDone());
        mayStop.complete(null);
        first.join();
        assertThat(isDone).isTrue();
    }

    @Test
    void anAsynchronousRequestAfterTheCloseFailsItsFuture() {
        session.close();
        assertThat(locks.acquireAsync("a", HOUR, HOUR))
                .failsWithin(TestTimeouts.DEFAULT)
                .withThrowableThat()
                .withCauseInstanceOf(NotAppliedException.class);
    }

    @Test
    void aHandlerOfTheCopyGetsTheExceptionAsTheWorksFutureWrapsIt() {
        CompletableFuture<Void> source = new CompletableFuture<>();
        CompletableFuture<Void> dependent = source.thenRun(() -> {});
        CompletableFuture<Void> copy = locks.withLock("a", HOUR, held -> dependent);
        source.completeExceptionally(new IllegalStateException("declined"));
        assertThat(copy.handle((value, failure) -> failure).join())
                .isSameAs(dependent.handle((value, failure) -> failure).join());
    }

    @Test
    void aSessionWithoutRunningWorkClosesAtOnceAndSendsNoRelease() {
        LockLease lease = locks.acquire("plain", HOUR);
        CompletableFuture<Void> lost = new CompletableFuture<>();
        lease.onLost(() -> lost.complete(null));
        try (LockLease blocker = NativeLock.on(observer).acquire("election", HOUR)) {
            LeaderElection.of(wrapped, blocker.key(), "one", HOUR).keepCampaigning(new LeadershipListener() {
                @Override
                public void onElected(LockLease lease) {}

                @Override
                public void onDeposed() {}
            });
            // This call holds its first key, and waits for the second.
            CompletableFuture<Void> call =
                    locks.withLockAsync(List.of("a", blocker.key()), LockTimes.waitAtMost(HOUR), held -> started);
            await().until(() -> observer.locks().show(blocker.key()).waiterCount() == 2);
            assertThat(wouldWait()).isFalse();
            assertThat(lease.isValid()).isTrue();
            CompletableFuture<Void> closed = session.closeAsync();
            assertThatThrownBy(() -> session.keyValues().get("key")).hasMessageContaining("is closed");
            closed.join();
            assertThat(call).failsWithin(TestTimeouts.DEFAULT);
        }
        assertThat(lost).succeedsWithin(TestTimeouts.DEFAULT);
    }

    @Test
    void workThatFailsToStopKeepsNoSessionOpen() {
        class Broken implements SessionListener, SessionWork {
            @Override
            public void onStateChanged(SessionState state) {}

            @Override
            public CompletableFuture<?> stop(Kind kind) {
                throw new IllegalStateException("on purpose");
            }
        }
        session.addListener(new Broken());
        session.closeAsync().join();
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
    }
}
