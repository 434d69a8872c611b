package io.balsa.spring.internal.held;

import io.balsa.lock.HeldLocks;
import io.balsa.lock.LockLease;
import io.balsa.lock.LockScope;
import io.balsa.spring.BalsaLock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The locks of one call of a method with {@link BalsaLock}, or of {@code withLock}. They are released after that
 * call and all its permits. Thread-safe.
 */
public final class HeldLock implements Held, AutoCloseable {
    private final CallKeys keys;
    private final HeldLocks acquired;
    private final List<LockLease> leases;
    private final Supplier<CompletableFuture<?>> release;
    private final LockedCalls calls;
    /** The call that acquired the lock, and the permits. */
    private final AtomicInteger uses = new AtomicInteger(1);

    /** @param release releases what the call has acquired */
    public HeldLock(CallKeys keys, HeldLocks acquired, Supplier<CompletableFuture<?>> release, LockedCalls calls) {
        this.keys = keys;
        this.acquired = acquired;
        this.leases = keys.leases(acquired);
        this.release = release;
        this.calls = calls;
    }

    /** For a call that reenters all its keys. */
    public static HeldLock reentering(CallKeys keys, LockedCalls calls) {
        return new HeldLock(keys, null, () -> CompletableFuture.completedFuture(null), calls);
    }

    /** The permit of the asynchronous call that has acquired the locks. It takes the place of {@link #close}. */
    public Permit firstPermit() {
        return newPermit();
    }

    @Override
    public LockLease lease() {
        return acquired == null ? leases.get(0) : acquired.lease(keys.missing().get(0));
    }

    @Override
    public List<LockLease> leases() {
        return leases;
    }

    /** An asynchronous call may outlive the lock of its caller. That lock was released, not lost. */
    @Override
    public boolean isLost() {
        // In this order, since the last use ends before the release.
        return !isValid() && uses.get() > 0;
    }

    @Override
    public Optional<Permit> permit() {
        return uses.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0
                ? Optional.empty()
                : Optional.of(newPermit());
    }

    private Permit newPermit() {
        return new Permit(
                this,
                calls.works(),
                this::endUse,
                () -> new CancellationException(
                        "the work under lock '" + lease().key() + "' was cancelled: the application is shutting down"));
    }

    private CompletableFuture<?> endUse() {
        if (uses.decrementAndGet() > 0) {
            return CompletableFuture.completedFuture(null);
        }
        // Without a majority there is no response. At shutdown, the session is closed next.
        boolean isAwaited = isValid() && !calls.areEnding();
        CompletableFuture<?> released = CompletableFuture.allOf(release.get(), keys.leave());
        return isAwaited ? released : CompletableFuture.completedFuture(null);
    }

    /** The blocking call that acquired the locks has returned. */
    // A release that fails is retried in the background.
    @SuppressWarnings("FutureReturnValueIgnored")
    @Override
    public void close() {
        if (calls.areEnding() || !(acquired instanceof LockScope scope)) {
            endUse();
        } else if (uses.decrementAndGet() == 0) {
            keys.leave();
            scope.close();
        }
    }
}
