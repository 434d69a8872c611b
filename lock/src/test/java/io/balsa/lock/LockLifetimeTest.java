package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What is held, through which call, ended by what, and when. A lock is held while its work runs, unless the work was notified, and is free
 * afterwards. TTLs outlast the test, except where a holder is killed, so a free lock was released.
 */
@Tag("slow")
@SuppressWarnings("FutureReturnValueIgnored")
class LockLifetimeTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final AtomicInteger KEYS = new AtomicInteger();

    private static TestCluster cluster;
    private static Session observer;

    enum Kind {
        LOCK,
        PERMIT,
        READ,
        WRITE,
        LEADERSHIP
    }

    enum Call {
        BLOCKING,
        FUTURE,
        SCOPED,
        SCOPED_ASYNC
    }

    enum End {
        RETURN,
        EXCEPTION,
        TIMEOUT,
        CANCELLATION,
        SHUTDOWN,
        SESSION_CLOSE,
        KILL
    }

    enum Phase {
        WAITING,
        BEING_GRANTED,
        WORKING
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

    private static ConditionFactory soon() {
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(TestTimeouts.DEFAULT);
    }

    private static DistributedLock locks(Kind kind, Session session) {
        return switch (kind) {
            case LOCK, LEADERSHIP -> NativeLock.on(session, LockOptions.renewing());
            case PERMIT ->
                NativeSemaphore.on(session, 1, LockOptions.renewing()).permits(1);
            case READ -> NativeReadWriteLock.on(session, LockOptions.renewing()).readLock();
            case WRITE ->
                NativeReadWriteLock.on(session, LockOptions.renewing()).writeLock();
        };
    }

    private static LockLease block(Kind kind, Session session, String key) {
        return locks(kind == Kind.READ ? Kind.WRITE : kind, session).acquire(key, HOUR);
    }

    /** One caller, whose work ignores interrupts and runs until the test finishes it. */
    private static final class Holder {
        final String key = "key-" + KEYS.incrementAndGet();
        final CompletableFuture<LockLease> started = new CompletableFuture<>();
        final CompletableFuture<Void> notified = new CompletableFuture<>();
        final CompletableFuture<String> work = new CompletableFuture<>();
        Future<?> result;
        Runnable shutdown;

        void start(Session session, Kind kind, Call call, Duration ttl) {
            if (kind == Kind.LEADERSHIP) {
                LeaderElection election = LeaderElection.of(session, key, "one", ttl);
                shutdown = election::close;
                result = election.campaign().thenCompose(this::runAndRelease);
                return;
            }
            DistributedLock locks = locks(kind, session);
            shutdown = locks::close;
            LockTimes times = LockTimes.waitAtMost(HOUR).withTtl(ttl);
            result = switch (call) {
                case BLOCKING ->
                    onThread(() -> {
                        try (LockLease lease = locks.acquire(key, ttl, HOUR)) {
                            run(lease).join();
                        }
                    });
                case FUTURE -> locks.acquireAsync(key, ttl, HOUR).thenCompose(this::runAndRelease);
                case SCOPED ->
                    onThread(() -> locks.withLock(
                            List.of(key), times, held -> run(held.lease(key)).join()));
                case SCOPED_ASYNC -> locks.withLockAsync(List.of(key), times, held -> run(held.lease(key)));
            };
        }

        private static Future<?> onThread(Runnable call) {
            FutureTask<?> task = new FutureTask<>(call, null);
            DaemonThreads.create("holder", task).start();
            return task;
        }

        private CompletableFuture<String> run(LockLease lease) {
            lease.onLost(() -> {
                notified.complete(null);
                work.complete("stopped");
            });
            started.complete(lease);
            return work;
        }

        private CompletableFuture<String> runAndRelease(LockLease lease) {
            return run(lease).whenComplete((value, failure) -> lease.close());
        }

        void end(End end, Session session) {
            switch (end) {
                case RETURN -> work.complete("done");
                case EXCEPTION -> work.completeExceptionally(new IllegalStateException("of the work"));
                case TIMEOUT -> {
                    if (result instanceof CompletableFuture<?> future) {
                        future.completeExceptionally(new TimeoutException());
                    }
                }
                case CANCELLATION -> result.cancel(true);
                case SHUTDOWN -> shutdown.run();
                case SESSION_CLOSE -> session.close();
                case KILL -> session.detach();
            }
        }
    }

    private record Cell(Kind kind, Call call, End end, Phase phase) {
        boolean isMeaningful() {
            boolean needsWork = end == End.RETURN || end == End.EXCEPTION;
            return (kind != Kind.LEADERSHIP || call == Call.FUTURE)
                    && (!needsWork || phase == Phase.WORKING)
                    && (end != End.TIMEOUT || call == Call.FUTURE || call == Call.SCOPED_ASYNC);
        }
    }

    private static Stream<Cell> cells() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Call.values()).flatMap(call -> Stream.of(End.values())
                        .flatMap(end -> Stream.of(Phase.values()).map(phase -> new Cell(kind, call, end, phase)))))
                .filter(Cell::isMeaningful);
    }

    private static Stream<Cell> livingHolders() {
        return cells().filter(cell -> cell.end != End.KILL);
    }

    /** @return what keeps the holder waiting, if anything */
    private static Optional<LockLease> reach(Cell cell, Holder holder, Session session, Session other, Duration ttl) {
        Optional<LockLease> blocker =
                cell.phase == Phase.WORKING ? Optional.empty() : Optional.of(block(cell.kind, other, holder.key));
        holder.start(session, cell.kind, cell.call, ttl);
        soon().until(() -> blocker.isEmpty()
                ? holder.started.isDone()
                : other.locks().show(holder.key).waiterCount() == 1);
        if (cell.phase == Phase.BEING_GRANTED) {
            blocker.orElseThrow().release();
        }
        return blocker;
    }

    static Stream<Cell> ofPlainLocks() {
        return livingHolders().filter(cell -> cell.kind == Kind.LOCK);
    }

    static Stream<Cell> ofOtherKinds() {
        return livingHolders().filter(cell -> cell.kind != Kind.LOCK);
    }

    @ParameterizedTest
    @MethodSource("ofOtherKinds")
    @Tag("full")
    void soDoPermitsReadWriteLocksAndLeaderships(Cell cell) {
        aLockLastsAsLongAsItsWork(cell);
    }

    @ParameterizedTest
    @MethodSource("ofPlainLocks")
    void aLockLastsAsLongAsItsWork(Cell cell) {
        try (Session session = cluster.node("n1").openSession()) {
            Holder holder = new Holder();
            Optional<LockLease> blocker = reach(cell, holder, session, observer, HOUR);
            holder.end(cell.end, session);
            blocker.ifPresent(LockLease::close);
            if (cell.phase == Phase.WORKING && (cell.end == End.TIMEOUT || cell.end == End.CANCELLATION)) {
                assertThat(holder.started.join().renew(HOUR)).as("still held").isTrue();
            } else if (cell.phase == Phase.WORKING && (cell.end == End.SHUTDOWN || cell.end == End.SESSION_CLOSE)) {
                assertThat(holder.started.join().isValid()).isFalse();
                // Closing the lock object counts as the application's own release of a plain lease.
                if (cell.end == End.SESSION_CLOSE || cell.call == Call.SCOPED || cell.call == Call.SCOPED_ASYNC) {
                    assertThat(holder.notified).succeedsWithin(TestTimeouts.DEFAULT);
                }
            }
            holder.work.complete("done");
            soon().until(() -> !observer.locks().show(holder.key).isHeld());
        }
    }

    @Test
    @Tag("full")
    void theLocksOfKilledHoldersExpire() {
        List<Holder> holders = new ArrayList<>();
        cells().filter(cell -> cell.end == End.KILL).forEach(cell -> {
            Session session = cluster.node("n1").openSession();
            Holder holder = new Holder();
            holders.add(holder);
            Optional<LockLease> blocker = reach(cell, holder, session, observer, Duration.ofSeconds(3));
            holder.end(End.KILL, session);
            blocker.ifPresent(LockLease::close);
        });
        for (Holder holder : holders) {
            soon().until(() -> !observer.locks().show(holder.key).isHeld());
            holder.work.complete("done");
        }
    }

    @Test
    @Tag("full")
    void whatEndsDuringAnOutageIsFreeAfterIt(@TempDir Path directory) {
        SessionOptions impatient = SessionOptions.builder()
                .ttl(HOUR)
                .requestTimeout(Duration.ofSeconds(4))
                .build();
        SessionOptions patient = SessionOptions.builder()
                .ttl(HOUR)
                .requestTimeout(TestTimeouts.DEFAULT)
                .build();
        try (TestCluster failing = TestCluster.durable(1, directory);
                Session other = Session.connect(failing.clientAddresses(), patient);
                Session session = Session.connect(failing.clientAddresses(), impatient)) {
            Map<Holder, End> holders = new HashMap<>();
            List<LockLease> blockers = new ArrayList<>();
            livingHolders()
                    .filter(cell -> cell.end != End.SESSION_CLOSE && cell.phase != Phase.BEING_GRANTED)
                    .forEach(cell -> {
                        Holder holder = new Holder();
                        holders.put(holder, cell.end);
                        reach(cell, holder, session, other, HOUR).ifPresent(blockers::add);
                    });
            LockLease last = NativeLock.on(session).acquire("last", HOUR);

            failing.stop("n1");
            List<Future<?>> ends = new ArrayList<>();
            holders.forEach((holder, end) -> ends.add(Holder.onThread(() -> {
                holder.end(end, session);
                holder.work.complete("done");
            })));
            assertThatThrownBy(last::release).isInstanceOf(RequestException.class);
            soon().until(() -> ends.stream().allMatch(Future::isDone)
                    && holders.keySet().stream().allMatch(holder -> holder.result.isDone()));
            failing.start("n1");

            blockers.forEach(LockLease::close);
            await().untilAsserted(() -> assertThat(other.locks().list("")).isEmpty());
        }
    }
}
