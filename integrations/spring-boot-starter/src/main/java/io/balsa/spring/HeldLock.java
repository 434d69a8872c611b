package io.balsa.spring;

import io.balsa.lock.LockLease;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The lock of one call of a method with {@link BalsaLock}. It is released when the call has ended, and all futures and transactions that keep
 * it.
 * Thread-safe.
 */
final class HeldLock implements Held, AutoCloseable {
    private final LockLease lease;
    private final LockedCalls calls;
    /** The call, and the futures and transactions that keep the lock. */
    private final AtomicInteger uses = new AtomicInteger(1);

    HeldLock(LockLease lease, LockedCalls calls) {
        this.lease = lease;
        this.calls = calls;
    }

    @Override
    public LockLease lease() {
        return lease;
    }

    // If the release fails, the lock ends with its TTL.
    @SuppressWarnings("FutureReturnValueIgnored")
    @Override
    public void keepFor(CompletionStage<?> work) {
        uses.incrementAndGet();
        calls.follow(work.handle((value, failure) -> {
            if (uses.decrementAndGet() == 0) {
                lease.releaseAsync();
            }
            return null;
        }));
    }

    /** The call has ended. */
    // As above.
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
