package io.balsa.spring;

import io.balsa.lock.LockLease;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** The lock of one call of a method with {@link BalsaLock}. It is released after that call and all its permits. Thread-safe. */
final class HeldLock implements Held, AutoCloseable {
    private final LockLease lease;
    private final LockedCalls calls;
    /** The call that acquired the lock, and the permits. */
    private final AtomicInteger uses = new AtomicInteger(1);

    HeldLock(LockLease lease, LockedCalls calls) {
        this.lease = lease;
        this.calls = calls;
    }

    /** The permit of an asynchronous call that has acquired a lock. Releasing the permit releases the lock. */
    static Permit firstPermit(LockLease lease, LockedCalls calls) {
        return new HeldLock(lease, calls).newPermit();
    }

    @Override
    public LockLease lease() {
        return lease;
    }

    /** An asynchronous call may outlive the lock of its caller. That lock was released, not lost. */
    @Override
    public boolean isLost() {
        // In this order, since the last use ends before the release.
        return !lease.isValid() && uses.get() > 0;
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
                        "the work under lock '" + lease.key() + "' was cancelled: the application is shutting down"));
    }

    private CompletableFuture<?> endUse() {
        if (uses.decrementAndGet() > 0) {
            return CompletableFuture.completedFuture(null);
        }
        boolean isAwaited = lease.isValid() && !calls.areEnding();
        CompletableFuture<Boolean> release = lease.releaseAsync();
        return isAwaited ? release : CompletableFuture.completedFuture(null);
    }

    /** The blocking call that acquired the lock has returned. */
    // If the release fails, the lock expires after its TTL.
    @SuppressWarnings("FutureReturnValueIgnored")
    @Override
    public void close() {
        if (uses.decrementAndGet() > 0) {
            return;
        }
        if (calls.areEnding()) {
            // Without a majority there is no answer. The session is closed next.
            lease.releaseAsync();
        } else {
            lease.close();
        }
    }
}
