package io.balsa.lock;

import io.balsa.lock.internal.observers.EnclosingTransactions;
import io.balsa.lock.internal.observers.SourcedLease;
import io.balsa.lock.internal.observers.StoppableLease;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.SessionWork;
import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The locks of one piece of work, renewed until the scope is closed. Applications call {@link DistributedLock#withLock}. This class is for
 * frameworks whose work does not fit in one call, such as a method whose lock must last until its caller's transaction commits.
 *
 * <p>A scope waits for a key only while it holds no later one in the natural order of strings, so no two scopes wait for each other. On a
 * Balsa cluster it acquires the first key, and then requests the others together. Thread-safe.
 */
// The backends retry a release that fails.
@SuppressWarnings("FutureReturnValueIgnored")
public final class LockScope implements HeldLocks, AutoCloseable {
    private static final Log LOG = Log.of(LockScope.class);

    /** How long work has to stop before its locks are taken away. */
    static final Duration STOP_TIMEOUT = SessionWork.Kind.LOCKED.timeout();

    /** Bounds the requests of one scope in flight, and the grants that a busy key wastes. */
    private static final int MAX_BATCH_KEYS = 64;

    private final DistributedLock locks;
    private final List<String> keys;
    private final LockTimes times;
    private final long beganNanos;
    private final boolean isRetry;
    private final List<ScopedLease> leases = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Completes after {@link #closed}, when the backend has responded to the releases or has failed to. */
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private final VirtualWork virtualWork = new VirtualWork();

    /** Guarded by this. */
    private final List<Runnable> listeners = new ArrayList<>();

    /** Why this process takes the locks away from the work, or null. */
    private volatile String revocation;

    /** Whether the maximum hold time has passed. Unlike a close, that is a loss. */
    private volatile boolean hasOverrun;

    /** Whether a batch has met a busy key. Further batches would mostly be released again. */
    private volatile boolean isContended;

    /** Whether a transaction has taken over this scope, and will close it. */
    private volatile boolean isKept;

    LockScope(DistributedLock locks, Collection<String> keys, LockTimes times) {
        this(locks, keys, times, SystemClock.INSTANCE.nanoTime(), false);
    }

    private LockScope(
            DistributedLock locks, Collection<String> keys, LockTimes times, long beganNanos, boolean isRetry) {
        this.locks = locks;
        this.beganNanos = beganNanos;
        this.isRetry = isRetry;
        this.keys = keys.stream()
                .map(key -> Objects.requireNonNull(key, "key"))
                .distinct()
                .sorted()
                .toList();
        this.times = Objects.requireNonNull(times, "times");
        if (this.keys.isEmpty()) {
            throw new IllegalArgumentException("there is no key to lock; name at least one, or skip the call");
        }
    }

    /**
     * Waits for all keys, and starts over if one is lost meanwhile. If that fails, it holds none of them.
     *
     * @throws LockNotAcquiredException if a key was not free in time
     * @throws IllegalArgumentException if there is no key
     */
    public static LockScope acquire(DistributedLock locks, Collection<String> keys, LockTimes times) {
        return new LockScope(locks, keys, times).acquire(Optional.empty());
    }

    /**
     * Returns this scope, or the one that has replaced it after a loss.
     *
     * @param transactions a key that one of them keeps for the calling thread is reentered
     */
    LockScope acquire(Optional<EnclosingTransactions> transactions) {
        LockScope scope = this;
        try {
            while (!scope.acquireAll(transactions)) {
                LockScope lost = scope;
                scope = lost.nextAttempt();
                lost.close();
            }
            return scope;
        } catch (RuntimeException | Error failure) {
            scope.close();
            throw failure;
        }
    }

    /** Returns false if a key was lost meanwhile. */
    private boolean acquireAll(Optional<EnclosingTransactions> transactions) {
        try {
            while (leases.size() < keys.size()) {
                String key = keys.get(leases.size());
                Optional<EnclosingTransactions.Share> kept = transactions.flatMap(each -> each.reenter(locks, key));
                if (kept.isPresent()) {
                    reenter(new SharedLease(kept.get()));
                } else if (locks instanceof LeasingLock own && mayBatch(own)) {
                    addBatch(LockFutures.joinOrCancel(
                            own.acquireFreePrefix(nextBatch(), times.ttl(), true), "acquire lock '" + key + "'"));
                } else {
                    add(locks.acquire(key, times.ttl(), waitLeft()));
                }
                if (hasLostKey()) {
                    return false;
                }
            }
            return true;
        } catch (RequestException failure) {
            if (!retriesAfter(failure)) {
                throw failure;
            }
            return false;
        }
    }

    /**
     * The first key goes alone, so that scopes with the same keys queue there and don't take each other's later ones. A scope that can't wait
     * never batches: two of them could each get a key that the other needs, and both fail.
     */
    private boolean mayBatch(LeasingLock own) {
        return own.acquiresInBatches()
                && !leases.isEmpty()
                && !isContended
                && nextBatch().size() > 1
                && !waitLeft().isZero();
    }

    private List<String> nextBatch() {
        return keys.subList(leases.size(), Math.min(keys.size(), leases.size() + MAX_BATCH_KEYS));
    }

    private void addBatch(List<LockLease> granted) {
        isContended = granted.size() < nextBatch().size();
        granted.forEach(this::add);
    }

    /** A session that expires loses the keys that it holds, and also fails its wait for the next one. */
    boolean retriesAfter(Throwable failure) {
        return failure instanceof RequestException
                && hasLostKey()
                && !waitLeft().isZero();
    }

    /** A revocation does not count, since it would hit the next attempt too. */
    private boolean hasLostKey() {
        return !isValid() && !isRevoked();
    }

    boolean isRevoked() {
        return revocation != null;
    }

    boolean holdsAll() {
        return leases.size() == keys.size() && isValid();
    }

    /**
     * An empty scope with the rest of the wait, after a loss before the work has begun. Close this one before that one acquires: waiting
     * for the lost key while holding a later one could deadlock.
     *
     * @throws LockNotAcquiredException if the wait is over
     */
    LockScope nextAttempt() {
        if (waitLeft().isZero()) {
            throw new LockNotAcquiredException(
                    lostKey(),
                    times.maxWait(),
                    "it was granted, but lost before the work began; raise the TTL if that recurs");
        }
        return new LockScope(locks, keys, times, beganNanos, true);
    }

    /**
     * Acquires the missing keys, until one is lost. The caller closes the scope once the result is complete, also after a failure.
     *
     * @param caller its completion cancels the wait
     */
    CompletableFuture<Void> acquireAsync(CompletableFuture<?> caller) {
        if (leases.size() == keys.size() || hasLostKey() || caller.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        if (locks instanceof LeasingLock own && mayBatch(own)) {
            CompletableFuture<List<LockLease>> batch = own.acquireFreePrefix(nextBatch(), times.ttl(), false);
            caller.whenComplete((value, failure) -> batch.cancel(false));
            return batch.thenAcceptAsync(this::addBatch, ApplicationThreads.shared())
                    .thenCompose(added -> acquireAsync(caller));
        }
        String key = keys.get(leases.size());
        CompletableFuture<Optional<LockLease>> request =
                Futures.begin(() -> locks.tryAcquireAsync(key, times.ttl(), waitLeft()));
        caller.whenComplete((value, failure) -> request.cancel(false));
        return request.thenAccept(
                        lease -> add(lease.orElseThrow(() -> new LockNotAcquiredException(key, times.maxWait()))))
                .thenComposeAsync(added -> acquireAsync(caller), ApplicationThreads.shared());
    }

    private Duration waitLeft() {
        return leases.isEmpty() && !isRetry
                ? times.maxWait()
                : LockFutures.left(times.maxWait(), SystemClock.INSTANCE.nanoTime() - beganNanos);
    }

    private void add(LockLease lease) {
        leases.add(new ScopedLease(lease, new AtomicReference<>()));
        BackendLease.behind(lease).ifPresent(own -> own.joinScope(this));
        LeaseRenewals.start(lease, times.ttl(), () -> !closed.isDone());
        onAdded();
    }

    /**
     * The calls that share a lease still exclude each other, so this waits for work that an earlier one has left
     * running.
     */
    private void reenter(SharedLease shared) {
        Duration wait = waitLeft();
        AtomicReference<WorkEnd> lastWork = ((ScopedLease) shared.lease).lastWork;
        // First, so that a failure releases the share.
        leases.add(new ScopedLease(shared, lastWork));
        WorkEnd earlier = lastWork.get();
        if (earlier != null && !earlier.isReached()) {
            CompletableFuture<Boolean> isFree = earlier.reached().thenApply(finished -> true);
            Runnable cancel = ApplicationThreads.schedule(wait, () -> isFree.complete(false));
            isFree.whenComplete((free, failure) -> cancel.run());
            if (!LockFutures.joinOrCancel(isFree, "acquire lock '" + shared.key() + "'")) {
                throw new LockNotAcquiredException(
                        shared.key(),
                        times.maxWait(),
                        "an earlier withLock of this transaction still works under it; let that work finish first");
            }
        }
        onAdded();
    }

    private void onAdded() {
        if (locks instanceof LeasingLock own) {
            // A close does not find a lease that is reentered, or that had not yet joined this scope.
            own.revocation().ifPresent(this::revoke);
        }
        if (leases.size() == keys.size() && times.maxHold().isPresent()) {
            Runnable cancel = ApplicationThreads.schedule(times.maxHold().get(), Urgent.task(this::overrun));
            closed.thenRun(cancel);
        }
    }

    /** Notes that work begins. A call that reenters one of the keys waits for its end. */
    void beginWork(WorkEnd end) {
        leases.forEach(lease -> lease.lastWork.set(end));
    }

    /** The threads that run the work of a blocking {@code withLock} under these locks now. */
    Stream<Thread> workers() {
        return leases.stream()
                .map(lease -> lease.lastWork.get())
                .flatMap(end -> end == null ? Stream.empty() : Stream.ofNullable(end.worker()));
    }

    /** Whether a lease has only a part of a semaphore. A transaction that collected those could wait for itself. */
    boolean hasSomePermits() {
        return leases.stream()
                .flatMap(each -> BackendLease.behind(each.lease).stream())
                .anyMatch(BackendLease::hasSomePermits);
    }

    void markKept() {
        isKept = true;
    }

    /** Whether all work of {@code withLock} under these locks has finished, and a transaction still keeps them. */
    boolean isKeptWithoutWork() {
        return isKept
                && !released.isDone()
                && leases.stream().allMatch(lease -> lease.lastWork.get().isReached());
    }

    CompletableFuture<Void> released() {
        return released;
    }

    /** Closes this scope after work that goes on without the thread that acquired it. */
    void closeAfter(WorkEnd end) {
        leases.forEach(each ->
                BackendLease.behind(each.lease).ifPresent(own -> own.origin().detach()));
        // A request must not overtake a release that another thread is sending.
        Object sending = new Object();
        Runnable closeIfDone = () -> {
            synchronized (sending) {
                if (end.isReached()) {
                    closeAsync();
                }
            }
        };
        List<Registration> hooks = locks instanceof LeasingLock own
                ? keys.stream().map(key -> own.beforeRequest(key, closeIfDone)).toList()
                : List.of();
        end.reached().thenRun(closeIfDone).thenRun(() -> hooks.forEach(Registration::close));
    }

    private void overrun() {
        String reason =
                "the maximum hold time of " + Durations.toMillis(times.maxHold().orElseThrow())
                        + " ms has passed; raise holdAtMost if the work is only slow";
        hasOverrun = true;
        ApplicationThreads.schedule(STOP_TIMEOUT, this::closeAsync);
        revoke(reason);
        virtualWork.interrupt();
    }

    /**
     * Notifies the work, because its {@link DistributedLock} or its session is being closed.
     *
     * @param isOfCaller whether the calling thread holds the locks, so that it can only wait for a returned future
     * @return completes when no other work runs under these locks any more
     */
    CompletableFuture<Void> stop(String reason, boolean isOfCaller) {
        // This comes first, since it closes the scope if its future is complete, and Balsa had not yet heard of that.
        CompletableFuture<?>[] futures = leases.stream()
                .map(lease -> lease.lastWork.get())
                .filter(end -> end != null && end.awaitsFuture())
                .map(WorkEnd::reached)
                .toArray(CompletableFuture[]::new);
        revoke(reason);
        if (isOfCaller) {
            return CompletableFuture.allOf(futures);
        }
        // After the revocation, a scope that still lacks a key can't start its work.
        return leases.size() < keys.size() ? CompletableFuture.completedFuture(null) : closed;
    }

    /** Follows {@link #stop}. The result completes when no virtual thread is in its grace period any more. */
    CompletableFuture<Void> interruptVirtualWork() {
        return virtualWork.interruptForClose();
    }

    private synchronized void revoke(String reason) {
        if (revocation == null && !closed.isDone()) {
            leases.forEach(BackendLease::markRevoked);
            revocation = reason;
            LOG.warn("the work under lock '{}' must stop: {}", keys.get(0), reason);
            listeners.forEach(LockScope::notifyOnOwnThread);
        }
    }

    /** The work that must stop may be blocking the shared threads. */
    private static void notifyOnOwnThread(Runnable listener) {
        ThreadShortage.startThread("balsa-lock-lost", listener);
    }

    @Override
    public long token() {
        if (keys.size() > 1) {
            throw new IllegalStateException("each of the keys " + keys + " has its own token; call lease(key).token()");
        }
        return leases.get(0).token();
    }

    @Override
    public LockLease lease(String key) {
        int index = keys.indexOf(key);
        if (index < 0) {
            throw new IllegalArgumentException("'" + key + "' is not one of the locked keys, " + keys);
        }
        return leases.get(index);
    }

    List<String> keys() {
        return keys;
    }

    /** The leases in the order of their keys. */
    List<? extends LockLease> leases() {
        return leases;
    }

    /** One lease that is lost as soon as any of them is. */
    LockLease asOneLease() {
        return new AllLeases();
    }

    @Override
    public boolean isValid() {
        return leases.stream().allMatch(LockLease::isValid);
    }

    @Override
    public Registration onLost(Runnable listener) {
        return onLossOf(leases, listener);
    }

    private Registration onLossOf(List<ScopedLease> watched, Runnable listener) {
        AtomicBoolean isCalled = new AtomicBoolean();
        Runnable once = Urgent.like(listener, () -> {
            if (!isCalled.getAndSet(true)) {
                listener.run();
            }
        });
        synchronized (this) {
            if (revocation != null) {
                notifyOnOwnThread(once);
                return () -> {};
            }
            listeners.add(once);
        }
        List<Registration> registrations =
                watched.stream().map(each -> each.lease.onLost(once)).toList();
        return () -> {
            registrations.forEach(Registration::close);
            synchronized (this) {
                listeners.remove(once);
            }
        };
    }

    /** @param failure of the work, or null */
    LockLostException lost(boolean started, Object value, Throwable failure) {
        return LockLostException.of(lostKey(), revocation, started, value, failure);
    }

    LockLostException lostDuring(CompletableFuture<?> work) {
        return LockLostException.whileRunning(lostKey(), revocation, work);
    }

    private String lostKey() {
        return leases.stream()
                .filter(lease -> !lease.isValid())
                .map(LockLease::key)
                .findFirst()
                .orElse(keys.get(0));
    }

    /** Like {@link #close}. The future always completes normally. */
    public CompletableFuture<Void> closeAsync() {
        if (!closed.complete(null)) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.allOf(leases.stream()
                        .map(lease -> Futures.begin(lease::releaseAsync).exceptionally(failure -> {
                            LOG.warn(
                                    "lock '{}' is not released yet: {}",
                                    lease.key(),
                                    Futures.unwrap(failure).getMessage());
                            return false;
                        }))
                        .toArray(CompletableFuture[]::new))
                .thenRun(() -> released.complete(null));
    }

    /** Releases all locks, as {@link LockLease#close} does. */
    @Override
    public void close() {
        if (leases.size() != 1) {
            // Together, so that the timeouts of an outage don't add up.
            closeAsync().join();
        } else if (closed.complete(null)) {
            try {
                leases.get(0).close();
            } finally {
                released.complete(null);
            }
        }
    }

    private final class AllLeases extends ForwardingLease implements StoppableLease {
        AllLeases() {
            super(leases.get(0));
        }

        @Override
        public boolean isValid() {
            return LockScope.this.isValid();
        }

        @Override
        public boolean isStillHeld() {
            return leases.stream().allMatch(ScopedLease::isStillHeld);
        }

        @Override
        public Registration onLost(Runnable listener) {
            return LockScope.this.onLost(listener);
        }

        @Override
        public Registration addVirtualWork(WorkInterrupter work) {
            List<Registration> registrations =
                    leases.stream().map(each -> each.addVirtualWork(work)).toList();
            return () -> registrations.forEach(Registration::close);
        }
    }

    /** A lease for which the revocation of its scope is a loss. */
    private final class ScopedLease extends ForwardingLease implements SourcedLease, StoppableLease {
        /**
         * The end of the latest work of {@code withLock} under this grant, or null. The scopes that share the grant
         * share this too.
         */
        private final AtomicReference<WorkEnd> lastWork;

        ScopedLease(LockLease lease, AtomicReference<WorkEnd> lastWork) {
            super(lease);
            this.lastWork = lastWork;
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean covers(DistributedLock other) {
            return locks == other
                    || (locks instanceof LeasingLock own
                            && other instanceof LeasingLock theirs
                            && own.excludesAll()
                            && own.sharesKeysWith(theirs));
        }

        @Override
        public LockId lockId() {
            return lease.lockId();
        }

        @Override
        public boolean isValid() {
            return revocation == null && lease.isValid();
        }

        @Override
        public boolean isStillHeld() {
            return !hasOverrun && !closed.isDone() && StoppableLease.isStillHeld(source());
        }

        @Override
        public Registration addVirtualWork(WorkInterrupter work) {
            Registration ofScope = virtualWork.add(work);
            Registration ofSource = StoppableLease.interruptOnLoss(source(), work);
            return () -> {
                ofScope.close();
                ofSource.close();
            };
        }

        /** The backend's lease, or that of the earlier scope that this one reenters. */
        private LockLease source() {
            return lease instanceof SharedLease shared ? shared.lease : lease;
        }

        @Override
        public Duration remaining() {
            return revocation == null ? lease.remaining() : Duration.ZERO;
        }

        @Override
        public boolean renew(Duration ttl) {
            return revocation == null && lease.renew(ttl);
        }

        @Override
        public CompletableFuture<Boolean> renewAsync(Duration ttl) {
            return revocation == null ? lease.renewAsync(ttl) : CompletableFuture.completedFuture(false);
        }

        @Override
        public Registration onLost(Runnable listener) {
            return onLossOf(List.of(this), listener);
        }
    }
}
