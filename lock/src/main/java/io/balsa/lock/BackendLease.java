package io.balsa.lock;

import io.balsa.lock.LeasesByKey.Origin;
import io.balsa.lock.backend.Holding;
import io.balsa.lock.backend.LockBackend;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.engine.DenialWarning;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.SessionExpiredException;
import java.lang.StackWalker.StackFrame;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The lease of a held lock. Its validity is measured with this process's monotonic clock.
 *
 * <p>The TTL counts from the moment before the last successful acquire or renew request was sent, less a margin for clock drift.
 * Time that the machine was suspended counts too. A lease never outlives the session that the lock is bound to. When its time is
 * over, the lease is lost, even if the backend can't be reached.
 */
// A failed renewal is repeated. If all fail, the lease is lost.
@SuppressWarnings("FutureReturnValueIgnored")
final class BackendLease implements LockLease {
    private static final Log LOG = Log.of(BackendLease.class);

    /** Automatic renewal starts after this part of the wanted TTL. */
    private static final int RENEW_DIVISOR = 3;

    /**
     * A renewal comes this part of the TTL early. It then renews a session with the same TTL before its keep-alive is
     * due, which halves the commands of a client that holds a lock.
     */
    private static final int LEAD_DIVISOR = 50;

    /** After a failed renewal, the next one follows after this part of the wanted TTL. */
    private static final int AGAIN_DIVISOR = 12;

    private static final long NEVER = Long.MAX_VALUE;

    private static final String BOND_ENDED = "its session ended";
    private static final String LAPSED = "it ran out without being renewed in time";

    private final LockBackend backend;
    private final LeaseTimer timer;
    private final LockMeter meter;
    private final LeasesByKey leases;
    private final Origin origin;
    private final List<Listener> listeners = new ArrayList<>();
    private final DenialWarning denial = new DenialWarning(LOG);
    private final long beganNanos;

    private Holding holding;
    private volatile boolean autoRenew;

    /** The scope that this lease belongs to, or null. */
    private LockScope scope;

    /** Whether it expired here although it was being renewed. The cluster may still hold it, since its clock stops in an outage. */
    private volatile boolean hasLapsed;

    /**
     * The TTL that the application requested last, used for automatic renewals. The holding may last longer, because a renewal
     * never shortens it.
     */
    private Duration wantedTtl;

    private long wantedNanos;
    /** What the application has of a lease that renews itself; null if it has this object. */
    private WeakReference<LockLease> handle;

    private Optional<StackFrame> acquiredAt = Optional.empty();
    /** Changes only while the lock is held. */
    private Registration followed = () -> {};

    private State state = State.HELD;
    private Runnable cancelTimer = () -> {};
    private CompletableFuture<Boolean> releasing;

    /** Whether a full heap has interrupted a release. The lock then expires, unless the application retries. */
    private volatile boolean isAbandoned;

    /** Whether this process has taken the lock from its work. The release that follows counts as a loss. */
    private volatile boolean isRevoked;

    /** Compared by identity, because an application may add the same action twice and remove it once. */
    private static final class Listener {
        private final Runnable action;

        Listener(Runnable action) {
            this.action = action;
        }
    }

    private enum State {
        HELD,
        LOST,
        RELEASED
    }

    /** @param leases hears when this lease is lost or released */
    BackendLease(
            LockBackend backend,
            LeaseTimer timer,
            boolean autoRenew,
            LockMeter meter,
            Holding holding,
            LeasesByKey leases,
            Origin origin) {
        this.backend = backend;
        this.timer = timer;
        this.autoRenew = autoRenew;
        this.meter = meter;
        this.holding = holding;
        this.wantedTtl = holding.ttl();
        this.wantedNanos = holding.sentNanos();
        this.beganNanos = timer.nanoTime();
        this.leases = leases;
        this.origin = origin;
    }

    /** The lease for the application. While it refers to that, nothing is said about the place where the lock was acquired. */
    synchronized LockLease handedOut(Optional<StackFrame> place) {
        LockLease handed = new ForwardingLease(this);
        handle = new WeakReference<>(handed);
        acquiredAt = place;
        return handed;
    }

    /** Warns once if the application can neither release the lock nor hear of its loss. It may rely on the lock. */
    private void warnIfForgotten() {
        Optional<StackFrame> place;
        synchronized (this) {
            if (handle == null || handle.get() != null || !listeners.isEmpty()) {
                return;
            }
            handle = null;
            place = acquiredAt;
        }
        LOG.warn(
                "lock '{}' stays held and is renewed, but the application has forgotten its lease{}; close"
                        + " each lease, or keep a reference to it while the lock is needed",
                key(),
                place.map(frame -> ", which it acquired in " + frame).orElse(""));
    }

    /** The lease behind one that a {@link LeasingLock} has handed out; empty for that of another implementation. */
    static Optional<BackendLease> behind(LockLease lease) {
        return (lease instanceof ForwardingLease handed ? handed.lease : lease) instanceof BackendLease own
                ? Optional.of(own)
                : Optional.empty();
    }

    boolean hasSomePermits() {
        return backend instanceof NativeBackend cluster && cluster.grant() == NativeBackend.Grant.SOME_PERMITS;
    }

    /** Makes this lease part of a scope. */
    synchronized void joinScope(LockScope owner) {
        if (state == State.HELD) {
            scope = owner;
        }
    }

    /** Notes that the work under a lease was told of its loss, however many scopes share that lease. */
    static void markRevoked(LockLease lease) {
        if (lease instanceof ForwardingLease forwarding) {
            markRevoked(forwarding.lease);
        } else if (lease instanceof BackendLease own) {
            own.isRevoked = true;
        }
    }

    /** The lease renews itself from now on, whatever the options say. */
    synchronized void startRenewing() {
        if (state == State.HELD && !autoRenew) {
            autoRenew = true;
            watchOver();
        }
    }

    synchronized Optional<LockScope> scope() {
        return Optional.ofNullable(scope);
    }

    /** Starts the timer, and listens for the end of the session. */
    void start() {
        synchronized (this) {
            if (state == State.HELD) {
                watchOver();
            }
        }
        // The backend may hold a lock while it calls this listener, so the loss is handled on another thread.
        Registration registration =
                backend.onEnd(holding(), () -> timer.listeners().execute(Urgent.task(() -> lose(BOND_ENDED))));
        synchronized (this) {
            if (state == State.HELD) {
                followed = registration;
                return;
            }
        }
        registration.close();
    }

    /** Removes this lease's listener from the backend, so that the backend's list does not grow with ended leases. */
    private void ended(boolean isLost) {
        followed.close();
        meter.ended(timer.nanoTime() - beganNanos, isLost);
    }

    @Override
    public String key() {
        return holding().key();
    }

    /** The request that was granted. */
    Origin origin() {
        return origin;
    }

    @Override
    public long token() {
        if (!backend.capabilities().contains(Capability.FENCING)) {
            throw new UnsupportedCapabilityException(backend.name(), Capability.FENCING);
        }
        return holding().token();
    }

    @Override
    public String id() {
        return holding().id();
    }

    private synchronized Holding holding() {
        return holding;
    }

    @Override
    public boolean isValid() {
        return !remaining().isZero();
    }

    @Override
    public synchronized Duration remaining() {
        if (state != State.HELD) {
            return Duration.ZERO;
        }
        Duration ofLock = Duration.ofNanos(Math.max(0, holding.remainingNanos(timer)));
        Duration ofBond = backend.remaining(holding);
        return ofLock.compareTo(ofBond) < 0 ? ofLock : ofBond;
    }

    @Override
    public synchronized Duration renewed() {
        return Duration.ofNanos(timer.nanosSince(holding.sentNanos()));
    }

    @Override
    public boolean renew(Duration ttl) {
        return Futures.await(beginRenewal(ttl, true), LockFutures.FOR_EVER, "renew lock '" + key() + "'");
    }

    @Override
    public CompletableFuture<Boolean> renewAsync(Duration ttl) {
        return Futures.handOver(beginRenewal(ttl, true), timer.callers());
    }

    private CompletableFuture<Boolean> beginRenewal(Duration ttl, boolean wanted) {
        if (!isHeld()) {
            return CompletableFuture.completedFuture(false);
        }
        return backend.renew(holding(), ttl).handle((renewal, failure) -> {
            if (failure == null) {
                meter.renewed(renewal.isPresent());
                return renewed(renewal, wanted);
            }
            meter.renewed(false);
            RequestException cause = LockFutures.requestFailure(failure);
            if (cause instanceof SessionExpiredException) {
                lose(BOND_ENDED);
                return false;
            }
            throw cause;
        });
    }

    /**
     * Handles the backend's answer to a renewal.
     *
     * @param wanted whether the application requested this TTL; false for an automatic renewal
     * @return whether this answer confirms that the lock is held
     */
    private boolean renewed(Optional<Holding> renewal, boolean wanted) {
        if (renewal.isEmpty()) {
            lose("the backend gave it to another holder, or its time there is over");
            return false;
        }
        synchronized (this) {
            Holding newHolding = renewal.get();
            if (state != State.HELD) {
                return false;
            }
            // Answers may arrive out of order. The renewal that was sent last has the wanted TTL.
            if (wanted && newHolding.sentNanos() - wantedNanos >= 0) {
                wantedTtl = newHolding.ttl();
                wantedNanos = newHolding.sentNanos();
            }
            // Keep the later end. A renewal never shortens a lease.
            if (newHolding.remainingNanos(timer) > holding.remainingNanos(timer)) {
                holding = newHolding;
            }
            watchOver();
            return true;
        }
    }

    @Override
    public Registration onLost(Runnable listener) {
        Listener added = new Listener(listener);
        synchronized (this) {
            if (state == State.HELD) {
                listeners.add(added);
                return () -> forget(added);
            }
            if (state == State.RELEASED) {
                return () -> {};
            }
        }
        call(listener);
        return () -> {};
    }

    private synchronized void forget(Listener listener) {
        listeners.remove(listener);
    }

    @Override
    public boolean release() {
        return Futures.awaitInAnyCase(beginRelease(), LockFutures.FOR_EVER, "release lock '" + key() + "'");
    }

    @Override
    public CompletableFuture<Boolean> releaseAsync() {
        return Futures.handOver(beginRelease(), timer.callers());
    }

    /** Releases the lock. The future completes on a thread of the backend. */
    CompletableFuture<Boolean> beginRelease() {
        CompletableFuture<Boolean> result = null;
        try {
            result = new CompletableFuture<>();
            sendRelease(result);
            return result;
        } catch (Error failure) {
            // Allocates nothing, and does not wait: the caller itself may have filled the heap.
            isAbandoned = true;
            if (result != null) {
                result.complete(false);
            }
            throw failure;
        }
    }

    private void sendRelease(CompletableFuture<Boolean> result) {
        boolean again;
        boolean isOver;
        // The holder may see the expiry, or the end of the session, before the timer or the listener does.
        boolean isLost = isRevoked || !isValid();
        leases.releasing(this, result);
        synchronized (this) {
            again = state == State.RELEASED;
            isOver = state == State.LOST || (again && !isAbandoned && !releasing.isCompletedExceptionally());
            if (!isOver) {
                state = State.RELEASED;
                scope = null;
                listeners.clear();
                if (!renewsUntilReleased()) {
                    stopTimer();
                }
                releasing = result;
            }
        }
        if (isOver) {
            // This check follows that of the state, since the lease may expire until then.
            if (hasLapsed) {
                hasLapsed = false;
                releaseInBackground();
            }
            result.complete(false);
            return;
        }
        try {
            if (again || isAbandoned) {
                resumeRenewals();
            }
            // Outside the monitor, because continuations of other leases may run here and synchronize on those.
            Futures.begin(() -> backend.release(holding())).whenComplete((released, failure) -> {
                Futures.complete(result, released, failure);
                stopTimerUnlessReleasing();
                if (failure != null && !again && !(Futures.unwrap(failure) instanceof AccessDeniedException)) {
                    releaseInBackground();
                }
            });
        } finally {
            if (!again) {
                ended(isLost);
            }
        }
    }

    /** The other backends retry a failed release, and release a lapsed holding, by themselves. */
    private void releaseInBackground() {
        if (backend instanceof NativeBackend cluster) {
            cluster.releaseInBackground(holding());
        }
    }

    @Override
    public void close() {
        try {
            // An interrupted thread waits too, so the lock is free when this method returns.
            release();
        } catch (RequestException e) {
            LOG.warn(
                    "lock '{}' could not be released: {}; it ends within {}",
                    key(),
                    e.getMessage(),
                    holding().ttl());
        }
    }

    /** This process was granted the lock again. That is possible only after another process released this holding by its id. */
    void superseded() {
        lose("it was granted again");
    }

    private synchronized boolean isHeld() {
        return state == State.HELD;
    }

    private void watchOver() {
        if (autoRenew) {
            // If the holding lasts longer than the wanted TTL, renewal starts later: when it would extend the holding.
            long wanted = wantedTtl.toNanos();
            long renewNanos = holding.ttl().toNanos() - wanted + wanted / RENEW_DIVISOR - wanted / LEAD_DIVISOR;
            setTimer(renewNanos - timer.nanosSince(holding.sentNanos()));
        } else {
            setTimer(NEVER);
        }
    }

    /** Sets the timer to the next renewal, or to the expiry if that comes first. So a held lease always has a timer. */
    private void setTimer(long renewalNanos) {
        Runnable cancelPrevious = cancelTimer;
        long expiryNanos = state == State.HELD ? holding.remainingNanos(timer) : NEVER;
        cancelTimer = timer.schedule(Math.min(renewalNanos, expiryNanos), this::onTimer);
        cancelPrevious.run();
    }

    private synchronized void stopTimer() {
        cancelTimer.run();
    }

    /** The application may have retried a failed release already. */
    private synchronized void stopTimerUnlessReleasing() {
        if (!isReleasing()) {
            stopTimer();
        }
    }

    private synchronized void resumeRenewals() {
        isAbandoned = false;
        if (renewsUntilReleased()) {
            watchOver();
        }
    }

    private void onTimer() {
        if (holding().remainingNanos(timer) <= 0 && lose(LAPSED)) {
            backend.lapsed(holding());
        } else if (autoRenew && !isAbandoned) {
            renewByItself();
        } else {
            synchronized (this) {
                // A full heap may have kept a renewal from moving the timer.
                if (state == State.HELD) {
                    setTimer(NEVER);
                }
            }
        }
    }

    /** A release of Balsa waits behind the session's earlier writes, and the lock must protect these to the end. */
    private boolean renewsUntilReleased() {
        return autoRenew && backend instanceof NativeBackend;
    }

    private synchronized boolean isReleasing() {
        return state == State.RELEASED && renewsUntilReleased() && !releasing.isDone();
    }

    private void renewByItself() {
        Duration ttl;
        boolean isReleasing;
        synchronized (this) {
            isReleasing = isReleasing();
            if (state != State.HELD && !isReleasing) {
                return;
            }
            ttl = wantedTtl;
            setTimer(isReleasing ? ttl.toNanos() / RENEW_DIVISOR : NEVER);
        }
        if (isReleasing) {
            backend.renew(holding(), ttl);
            return;
        }
        warnIfForgotten();
        beginRenewal(ttl, false).whenComplete((held, failure) -> {
            denial.note("lock '" + key() + "' can't be renewed, and will be lost", failure);
            if (failure != null) {
                LOG.debug("lock '{}' could not be renewed yet: {}", key(), failure.getMessage());
            }
            synchronized (this) {
                if ((failure != null && state == State.HELD) || isReleasing()) {
                    setTimer(ttl.toNanos() / AGAIN_DIVISOR);
                }
            }
        });
    }

    /** @return whether the lock was held until this call */
    private boolean lose(String reason) {
        List<Listener> told;
        synchronized (this) {
            if (state != State.HELD) {
                return false;
            }
            // First: if the heap is full, nothing has changed, and the timer tries again.
            told = List.copyOf(listeners);
            state = State.LOST;
            scope = null;
            hasLapsed = autoRenew && reason.equals(LAPSED);
            listeners.clear();
        }
        try {
            stopTimer();
            leases.remove(this);
            ended(true);
            boolean hasExpired = reason.equals(LAPSED) || reason.equals(BOND_ENDED);
            String cause = hasExpired ? denial.cause().orElse(reason) : reason;
            LOG.warn("lock '{}' is lost, held as {}: {}", key(), id(), cause);
        } catch (OutOfMemoryError | InternalError full) {
            FullHeap.outlast(full);
        }
        for (int i = 0; i < told.size(); i++) {
            try {
                call(told.get(i).action);
            } catch (OutOfMemoryError | InternalError full) {
                FullHeap.outlast(full);
                call(told.get(i).action);
            }
        }
        return true;
    }

    private void call(Runnable listener) {
        timer.listeners().execute(Urgent.like(listener, () -> {
            try {
                listener.run();
            } catch (RuntimeException e) {
                LOG.error("a listener for the loss of lock '{}' failed", key(), e);
            }
        }));
    }

    @Override
    public String toString() {
        return id();
    }
}
