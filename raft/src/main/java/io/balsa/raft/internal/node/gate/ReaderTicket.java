package io.balsa.raft.internal.node.gate;

import io.balsa.raft.port.Clock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * The place of a reader that waits among the {@link SharedReaders}. It is admitted in every phase but the one that has
 * blocked it, and is inside only once its thread has woken and claimed it.
 *
 * <p>A virtual thread wakes only when a carrier is free, which may take seconds. So the applier waits for a claim only
 * for a grace period, and then blocks the ticket again. So that a slow scheduler does not starve the reader, that
 * period grows each time the thread wakes too late, and after the second time the thread keeps its carrier for as long.
 */
public final class ReaderTicket {
    public static final long MIN_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    public static final long MAX_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int GRACE_FACTOR = 4;
    private static final long NEW = -1;
    private static final long CLAIMED = -2;

    final Thread thread = Thread.currentThread();

    /** The last phase that has blocked it. A claim and a passing over both replace it, so only one of them succeeds. */
    private final AtomicLong state = new AtomicLong(NEW);

    /** Written by the reader only. */
    private volatile long graceNanos;

    /** Whether the thread has not run since it was passed over. The applier does not wait for it again meanwhile. */
    private volatile boolean isLate;

    /** How often the thread has woken too late. Used by the reader only. */
    private int misses;

    /** How long the next {@link #await} spins instead of parking. Used by the reader only. */
    private long spinNanos;

    public ReaderTicket(long graceNanos) {
        this.graceNanos = graceNanos;
    }

    /** The operating system soon runs a platform thread however busy the others are, so it is worth waiting for. */
    public static ReaderTicket ofCurrentThread() {
        return new ReaderTicket(Thread.currentThread().isVirtual() ? MIN_GRACE_NANOS : MAX_GRACE_NANOS);
    }

    /** For the reader, which has arrived during an exclusion. A later phase may have blocked the ticket already. */
    void block(long phase) {
        state.compareAndSet(NEW, phase);
    }

    /** For the reader. Returns whether it is inside; if not, it is unparked when the exclusion ends. */
    public boolean tryClaim(SharedReaders readers) {
        // The phase is read second, so that it is not older than the one that has blocked the ticket.
        long blocked = state.get();
        if (blocked != readers.phase() && state.compareAndSet(blocked, CLAIMED)) {
            return true;
        }
        if (isLate) {
            graceNanos = Math.min(GRACE_FACTOR * graceNanos, MAX_GRACE_NANOS);
            isLate = false;
            misses++;
            spinNanos = misses > 1 ? graceNanos : 0;
        }
        return false;
    }

    /** For the reader, between two claims. It may return early. */
    public void await(SharedReaders readers, Clock clock, long maxNanos) {
        if (spinNanos == 0) {
            LockSupport.parkNanos(readers, maxNanos);
            return;
        }
        long endNanos = clock.nanoTime() + Math.min(spinNanos, maxNanos);
        spinNanos = 0;
        while (!isWaking(readers.phase()) && endNanos - clock.nanoTime() > 0) {
            Thread.onSpinWait();
        }
    }

    /** For the gate's holder. Returns whether the reader stays out until the end of this phase. */
    boolean tryPassOver(long phase) {
        long before = state.get();
        if (before == phase || before == CLAIMED) {
            return before == phase;
        }
        isLate = true;
        return state.compareAndSet(before, phase);
    }

    boolean isClaimed() {
        return state.get() == CLAIMED;
    }

    /** Whether it is admitted in this phase, but not claimed yet. */
    boolean isWaking(long phase) {
        long current = state.get();
        return current != phase && current != CLAIMED;
    }

    /** Whether an exclusion that has waited this long must go on waiting for it. */
    boolean holdsUp(long phase, long waitedNanos) {
        long current = state.get();
        return current == CLAIMED || (current != phase && !isLate && waitedNanos < graceNanos);
    }
}
