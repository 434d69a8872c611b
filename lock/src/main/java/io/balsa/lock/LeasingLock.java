package io.balsa.lock;

import io.balsa.lock.LeasesByKey.Origin;
import io.balsa.lock.backend.Holding;
import io.balsa.lock.backend.LockBackend;
import io.balsa.lock.internal.observers.WithLockAccess;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.SessionWork;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.UnicodeText;
import java.lang.StackWalker.StackFrame;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Offers the locks of any {@link LockBackend} as leases: measures their time, renews them, reports their loss, and counts
 * metrics.
 *
 * <p>To offer locks of another service, write a {@link LockBackend} and pass it to {@link #over}.
 */
// Each continuation passes its failure to the future that it completes. A lock that can't be released ends with its
// TTL. Waiting futures are compared by identity.
@SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"})
public final class LeasingLock implements DistributedLock {
    /** Longer waits count as this one, so that no backend has an overflow. */
    private static final Duration LONGEST_WAIT = Duration.ofDays(3_650);

    private static final Log LOG = Log.of(LeasingLock.class);

    private static final String CLOSED = "its DistributedLock was closed; let the work finish first";
    private static final String SESSION_CLOSED = "its session was closed; let the work finish first";
    private static final String SHUTDOWN = "the application is shutting down";

    static {
        WithLockAccess.install((owners, isSpared) -> SelfWaits.open().stream()
                .filter(locks -> locks.belongsToAny(owners))
                .forEach(locks -> locks.stopVirtualWork(isSpared)));
    }

    private final LockBackend backend;
    private final LockOptions options;
    private final LeaseTimer timer;
    private final LockMeter meter = new LockMeter();
    private final CallSites callSites = new CallSites();

    private final LeasesByKey leases = new LeasesByKey();
    private final Set<CompletableFuture<?>> waiting = ConcurrentHashMap.newKeySet();
    private final Map<String, Runnable> requestHooks = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> fullyClosed = new CompletableFuture<>();
    private volatile boolean closed;
    private volatile boolean isSessionClosing;
    private volatile boolean hasWarnedOfSelfWait;

    LeasingLock(LockBackend backend, LockOptions options, LeaseTimer timer) {
        this.backend = Objects.requireNonNull(backend, "backend");
        this.options = Objects.requireNonNull(options, "options");
        this.timer = timer;
        SelfWaits.add(this);
        if (backend instanceof NativeBackend cluster) {
            stopBeforeSessionClose(cluster, new WeakReference<>(this));
        }
    }

    /** The session must not keep locks in memory that the application has dropped. Running work refers to them. */
    private static void stopBeforeSessionClose(NativeBackend cluster, WeakReference<LeasingLock> reference) {
        for (SessionWork.Kind kind : List.of(SessionWork.Kind.LOCKED_GRACE, SessionWork.Kind.LOCKED)) {
            cluster.beforeSessionClose(
                    kind,
                    () -> {
                        LeasingLock locks = reference.get();
                        return locks == null
                                ? CompletableFuture.completedFuture(null)
                                : locks.stopForSessionClose(kind);
                    },
                    () -> {
                        LeasingLock locks = reference.get();
                        return locks != null && locks.hasWorkOfCaller();
                    });
        }
    }

    private boolean hasWorkOfCaller() {
        return leases.all().stream().anyMatch(lease -> lease.scope().isPresent() && SelfWaits.isOfCaller(lease));
    }

    /** Offers the locks of a backend, which is closed with them. */
    public static LeasingLock over(LockBackend backend, LockOptions options) {
        return new LeasingLock(backend, options, LeaseThreads.of(backend));
    }

    @Override
    public boolean supports(Capability capability) {
        return backend.capabilities().contains(capability);
    }

    boolean isExclusive() {
        return backend.isExclusive();
    }

    /** Whether a holder has its key to itself, as also one does that has all permits of a semaphore. */
    boolean excludesAll() {
        return isExclusive()
                || (backend instanceof NativeBackend cluster && cluster.grant() == NativeBackend.Grant.ALL_PERMITS);
    }

    /** Whether a key is known to name the same lock in both objects. */
    @SuppressWarnings("ReferenceEquality")
    boolean sharesKeysWith(LeasingLock other) {
        return this == other
                || (backend instanceof NativeBackend own
                        && other.backend instanceof NativeBackend theirs
                        && own.session() == theirs.session());
    }

    boolean holds(LockLease lease) {
        return leases.all().stream().anyMatch(lease::equals);
    }

    boolean isHeldByCaller(String key, boolean onlyBlocking) {
        return leases.isHeldByCaller(key, onlyBlocking);
    }

    /** Runs an action before each request for a key, until the result is closed or another action replaces it. */
    Registration beforeRequest(String key, Runnable action) {
        requestHooks.put(key, action);
        return () -> requestHooks.remove(key, action);
    }

    @Override
    public Optional<LockLease> tryAcquire(String key, Duration ttl, Duration wait) {
        if (!wait.isZero() && !hasWarnedOfSelfWait && isExclusive() && isHeldByCaller(key, false)) {
            hasWarnedOfSelfWait = true;
            LOG.warn("unless it has handed its lease to another thread, {}", SelfWaits.explanation(key, this, this));
        }
        Origin origin = new Origin(true);
        try {
            return LockFutures.joinOrCancel(
                    begin(key, ttl, wait, origin, Function.identity()), "acquire lock '" + key + "'");
        } catch (RuntimeException failure) {
            // A grant that has crossed an interrupt is about to be released. A retry does not wait for itself.
            origin.detach();
            throw failure;
        }
    }

    @Override
    public CompletableFuture<Optional<LockLease>> tryAcquireAsync(String key, Duration ttl, Duration wait) {
        return begin(key, ttl, wait, new Origin(false), Function.identity());
    }

    @Override
    public CompletableFuture<LockLease> acquireAsync(String key, Duration ttl) {
        return begin(
                key,
                ttl,
                Duration.ZERO,
                new Origin(false),
                lease -> lease.orElseThrow(
                        () -> new LockNotAcquiredException(key, Duration.ZERO).withoutWait("acquireAsync")));
    }

    @Override
    public CompletableFuture<LockLease> acquireAsync(String key, Duration ttl, Duration wait) {
        return begin(
                key,
                ttl,
                wait,
                new Origin(false),
                lease -> lease.orElseThrow(() -> new LockNotAcquiredException(key, wait)));
    }

    /**
     * Acquires a lock. If the caller cancels or completes the future, the request is cancelled too, and a lease that it misses is released.
     *
     * @param origin if it is a blocking call, the future has no continuations, so the backend may complete it
     * @param form makes the value of the future; what it throws fails the future
     */
    private <T> CompletableFuture<T> begin(
            String key, Duration ttl, Duration wait, Origin origin, Function<Optional<LockLease>, T> form) {
        check(key, ttl);
        if (wait.isNegative()) {
            throw new IllegalArgumentException(
                    "the wait for lock '" + key + "' is negative, " + wait + "; zero does not wait");
        }
        requestHooks.getOrDefault(key, () -> {}).run();
        long beganNanos = timer.nanoTime();
        Optional<StackFrame> place = options.autoRenew() ? callSites.sample(beganNanos) : Optional.empty();

        Duration bounded = wait.compareTo(LONGEST_WAIT) < 0 ? wait : LONGEST_WAIT;
        CompletableFuture<T> result = origin.isBlocking() ? new CompletableFuture<>() : new LeaseFuture<>();
        request(key, ttl, bounded, beganNanos, origin, place, form, result);
        return result;
    }

    private <T> void request(
            String key,
            Duration ttl,
            Duration wait,
            long beganNanos,
            Origin origin,
            Optional<StackFrame> place,
            Function<Optional<LockLease>, T> form,
            CompletableFuture<T> result) {
        CompletableFuture<Optional<Holding>> asked = backend.acquire(key, ttl, wait);
        meter.begun();
        waiting.add(asked);
        if (result instanceof LeaseFuture<T> future) {
            future.onDone(() -> asked.cancel(false));
        } else {
            result.whenComplete((value, failure) -> asked.cancel(false));
        }
        Executor completer = result instanceof LeaseFuture ? timer.callers() : Runnable::run;
        asked.handle((holding, failure) -> {
                    waiting.remove(asked);
                    count(holding, failure, beganNanos);
                    Optional<LockLease> lease =
                            failure == null ? holding.map(granted -> lease(granted, origin, place)) : Optional.empty();
                    // After the lease is registered: either close() finds it, or this finds the close.
                    if (closed || isSessionClosing || failure != null) {
                        origin.release();
                        throw new CompletionException(closed || failure == null ? closedFailure() : failure);
                    }
                    return form.apply(lease);
                })
                .whenComplete((value, failure) -> completer.execute(() -> {
                    if (failure != null || !(result instanceof LeaseFuture<T> future) || !origin.isUnreleased()) {
                        complete(result, value, failure, origin);
                        return;
                    }
                    Runnable deliver = () -> complete(result, value, null, origin);
                    future.offer(key, deliver, origin::release, () -> {
                        try {
                            check(key);
                            Duration left = LockFutures.left(wait, timer.nanosSince(beganNanos));
                            request(key, ttl, left, timer.nanoTime(), origin, place, form, result);
                        } catch (RuntimeException rejected) {
                            result.completeExceptionally(rejected);
                        }
                    });
                }));
        if (closed) {
            asked.cancel(false);
        }
    }

    /** Whether requests that are sent together are applied in order, and overtake no waiter. */
    boolean acquiresInBatches() {
        return backend instanceof NativeBackend;
    }

    /**
     * Requests keys together, without waiting for any. Grants after the first miss are released, and don't count in the metrics. A failure is
     * a miss too: the caller's own request for that key will report it. Cancelling the future releases all.
     *
     * @return the leases of the keys before the first miss; completed on a thread of the backend
     */
    CompletableFuture<List<LockLease>> acquireFreePrefix(List<String> keys, Duration ttl, boolean isBlocking) {
        long beganNanos = timer.nanoTime();
        List<Origin> origins = keys.stream().map(key -> new Origin(isBlocking)).toList();
        List<CompletableFuture<Optional<Holding>>> requests = keys.stream()
                .map(key -> Futures.begin(() -> {
                    check(key, ttl);
                    return backend.acquire(key, ttl, Duration.ZERO);
                }))
                .toList();
        waiting.addAll(requests);
        CompletableFuture<List<LockLease>> result = new CompletableFuture<>();
        result.whenComplete((prefix, failure) -> requests.forEach(request -> request.cancel(false)));
        CompletableFuture.allOf(requests.toArray(CompletableFuture[]::new))
                .handle((all, miss) -> leasePrefix(requests, origins, beganNanos))
                .whenComplete((prefix, failure) -> {
                    Throwable cause = closed ? closedFailure() : failure;
                    if (!Futures.complete(result, prefix, cause) || cause != null) {
                        origins.forEach(Origin::release);
                    }
                });
        return result;
    }

    private List<LockLease> leasePrefix(
            List<CompletableFuture<Optional<Holding>>> requests, List<Origin> origins, long beganNanos) {
        requests.forEach(waiting::remove);
        List<LockLease> prefix = new ArrayList<>();
        for (int i = 0; i < requests.size(); i++) {
            Optional<Holding> holding =
                    requests.get(i).exceptionally(miss -> Optional.empty()).join();
            if (holding.isPresent() && prefix.size() == i) {
                meter.begun();
                count(holding, null, beganNanos);
                prefix.add(lease(holding.get(), origins.get(i), Optional.empty()));
            } else {
                holding.ifPresent(((NativeBackend) backend)::releaseInBackground);
            }
        }
        return prefix;
    }

    private static <T> void complete(CompletableFuture<T> result, T value, Throwable failure, Origin origin) {
        // A full heap may have failed the call after the lease had begun.
        if (!Futures.complete(result, value, failure) || failure != null) {
            origin.release();
        }
    }

    private void count(Optional<Holding> holding, Throwable failure, long beganNanos) {
        if (failure != null && !(Futures.unwrap(failure) instanceof CancellationException)) {
            meter.failed();
        } else if (failure != null || holding.isEmpty()) {
            meter.notAcquired();
        } else {
            meter.acquired(timer.nanoTime() - beganNanos);
        }
    }

    private LockLease lease(Holding holding, Origin origin, Optional<StackFrame> place) {
        BackendLease lease = new BackendLease(backend, timer, options.autoRenew(), meter, holding, leases, origin);
        // If the grant arrives after its own end, a later grant may have arrived before. It must not end that one.
        boolean isOver = holding.remainingNanos(timer) <= 0;
        List<BackendLease> superseded = leases.add(lease, isOver, backend.isExclusive());
        lease.start();
        superseded.forEach(BackendLease::superseded);
        return options.autoRenew() ? lease.handedOut(place) : lease;
    }

    @Override
    public boolean isLocked(String key) {
        check(key);
        return Futures.await(afterReleases(key, backend::isLocked), LockFutures.FOR_EVER, "show lock '" + key + "'");
    }

    @Override
    public CompletableFuture<Boolean> isLockedAsync(String key) {
        check(key);
        return Futures.handOver(afterReleases(key, backend::isLocked), timer.callers());
    }

    @Override
    public LockDescription describe(String key) {
        return Futures.await(inspect(key), LockFutures.FOR_EVER, "show lock '" + key + "'");
    }

    @Override
    public CompletableFuture<LockDescription> describeAsync(String key) {
        return Futures.handOver(inspect(key), timer.callers());
    }

    private CompletableFuture<LockDescription> inspect(String key) {
        check(key);
        if (!supports(Capability.INSPECTION)) {
            throw new UnsupportedCapabilityException(backend.name(), Capability.INSPECTION);
        }
        return afterReleases(key, backend::describe);
    }

    /**
     * A session keeps its commands in order, but a read could overtake a release that its caller has not waited for. So
     * the read is repeated after such a release. The first one times out beside the release in an outage, not after it.
     */
    private <T> CompletableFuture<T> afterReleases(String key, Function<String, CompletableFuture<T>> read) {
        CompletableFuture<Void> released = leases.released(key);
        return released.isDone() || !(backend instanceof NativeBackend)
                ? read.apply(key)
                : read.apply(key)
                        .thenCompose(_ -> released.exceptionally(_ -> null))
                        .thenCompose(_ -> read.apply(key));
    }

    @Override
    public LockMetrics metrics() {
        return meter.read();
    }

    /**
     * Completes when {@link #close} has released the last lease, for those who export {@link #metrics}. Actions run on
     * the closing thread.
     */
    public CompletionStage<Void> whenClosed() {
        return fullyClosed.minimalCompletionStage();
    }

    private void check(String key, Duration ttl) {
        check(key);
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the key of a lock is empty; name the lock");
        }
        if (ttl.isNegative() || ttl.isZero()) {
            throw new IllegalArgumentException("the ttl of lock '" + key + "' must be positive, not " + ttl);
        }
    }

    private void check(String key) {
        if (closed) {
            throw closedFailure();
        }
        UnicodeText.require("the key of a lock", key);
    }

    private NotAppliedException closedFailure() {
        if (!closed && backend instanceof NativeBackend cluster) {
            return new NotAppliedException(
                    "no lock can be acquired: session " + cluster.session().id() + " is closed; open a new one");
        }
        return new NotAppliedException("the locks of the backend '" + backend.name() + "' are closed; open new ones");
    }

    @Override
    public void close() {
        close(LONGEST_WAIT);
    }

    /**
     * Like {@link #close()}, with a time limit, for processes that stop together with their cluster.
     *
     * @param patience how long to wait for the answers to releases. Releases without an answer go on
     */
    void close(Duration patience) {
        closed = true;
        List.copyOf(waiting).forEach(asked -> asked.cancel(false));
        Set<LockScope> kept = leases.all().stream()
                .flatMap(lease -> lease.scope().stream())
                .distinct()
                .filter(LockScope::isKeptWithoutWork)
                .collect(Collectors.toSet());
        List<BackendLease> ending = leases.all().stream()
                .filter(lease -> lease.scope().filter(kept::contains).isEmpty())
                .toList();
        CompletableFuture<Void> stopped = stopWork(ending, CLOSED);
        WorkInterrupter.awaitGrace(interruptVirtualWork(ending));
        Uninterrupted.await(stopped, LockScope.STOP_TIMEOUT.toNanos());
        ending.forEach(BackendLease::beginRelease);
        try {
            // Releases without an answer go on. Locks that can't be released end with their TTL.
            Uninterrupted.await(leases.released(), patience.toNanos());
        } finally {
            if (kept.isEmpty()) {
                SelfWaits.remove(this);
                fullyClosed.complete(null);
                backend.close();
                timer.close();
            } else {
                // A transaction commits only while its locks are valid, so they are renewed until it releases them.
                CompletableFuture.allOf(kept.stream().map(LockScope::released).toArray(CompletableFuture[]::new))
                        .thenRunAsync(() -> close(patience), ApplicationThreads.shared());
            }
        }
    }

    /** Releases nothing: the end of the session releases all locks with one request. */
    private CompletableFuture<?> stopForSessionClose(SessionWork.Kind kind) {
        isSessionClosing = true;
        List<BackendLease> ending = leases.all();
        CompletableFuture<Void> stopped = stopWork(ending, SESSION_CLOSED);
        return kind == SessionWork.Kind.LOCKED_GRACE ? interruptVirtualWork(ending) : stopped;
    }

    private boolean belongsToAny(Collection<?> owners) {
        return owners.contains(this)
                || (backend instanceof NativeBackend cluster && owners.contains(cluster.session()));
    }

    private void stopVirtualWork(Predicate<Thread> isSpared) {
        List<BackendLease> ending = leases.all().stream()
                .filter(lease -> lease.scope()
                        .filter(scope ->
                                scope.workers().anyMatch(isSpared.negate().and(Thread::isVirtual)))
                        .isPresent())
                .toList();
        stopWork(ending, SHUTDOWN);
        interruptVirtualWork(ending);
    }

    /** Why no work may begin under these locks any more, if that is so. */
    Optional<String> revocation() {
        return Optional.ofNullable(closed ? CLOSED : isSessionClosing ? SESSION_CLOSED : null);
    }

    private static CompletableFuture<Void> interruptVirtualWork(List<BackendLease> leases) {
        return CompletableFuture.allOf(leases.stream()
                .flatMap(lease -> lease.scope().stream())
                .distinct()
                .map(LockScope::interruptVirtualWork)
                .toArray(CompletableFuture[]::new));
    }

    /** Notifies the work under these leases. The result completes when that of other threads has stopped. */
    private static CompletableFuture<Void> stopWork(List<BackendLease> leases, String reason) {
        Map<LockScope, CompletableFuture<Void>> stopped = new HashMap<>();
        for (BackendLease lease : leases) {
            lease.scope()
                    .ifPresent(scope ->
                            stopped.computeIfAbsent(scope, first -> scope.stop(reason, SelfWaits.isOfCaller(lease))));
        }
        return CompletableFuture.allOf(stopped.values().toArray(CompletableFuture[]::new));
    }
}
