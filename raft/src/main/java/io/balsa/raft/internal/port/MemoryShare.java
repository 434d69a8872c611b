package io.balsa.raft.internal.port;

import io.balsa.raft.port.MemoryUse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * One share of a {@link MemoryBudget}. Its users charge bytes before they hold them, and release them afterwards. A charge that exceeds
 * the limit by itself is granted while nothing else is charged, so that it can't wait for ever.
 *
 * <p>Thread-safe.
 */
public final class MemoryShare {
    private final MemoryBudget.Use use;
    private final long limitBytes;
    private final AtomicLong charged = new AtomicLong();
    private final List<LongSupplier> gauges = new CopyOnWriteArrayList<>();

    private final List<BooleanSupplier> gaps = new CopyOnWriteArrayList<>();

    /** In the order of arrival. Guarded by itself. */
    private final Set<Waiter> waiters = new LinkedHashSet<>();

    private volatile boolean hasWaiters;

    private record Waiter(long bytes, CompletableFuture<Void> granted) {}

    MemoryShare(MemoryBudget.Use use, long limitBytes) {
        this.use = use;
        this.limitBytes = limitBytes;
    }

    /** The size of this share in bytes. */
    public long limitBytes() {
        return limitBytes;
    }

    /** The bytes that are charged or measured now. */
    public long usedBytes() {
        long used = charged.get();
        for (LongSupplier gauge : gauges) {
            used += gauge.getAsLong();
        }
        return used;
    }

    /**
     * Adds a user that counts its own bytes, and keeps them within {@link #limitBytes} itself. They count only in {@link #usedBytes}.
     *
     * @param bytes called on any thread
     */
    public void measure(LongSupplier bytes) {
        gauges.add(bytes);
    }

    /**
     * Adds a user whose data is a copy of what other nodes hold. See {@link MemoryUse#incomplete}.
     *
     * @param isIncomplete whether the copy lacks some of it now; called on any thread
     */
    public void trackCopy(BooleanSupplier isIncomplete) {
        gaps.add(isIncomplete);
    }

    public boolean isIncomplete() {
        return gaps.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    /**
     * Charges the bytes if they fit.
     *
     * @return false if they do not; nothing is charged then
     */
    public boolean tryCharge(long bytes) {
        while (true) {
            long before = charged.get();
            if (before > 0 && before + bytes > limitBytes) {
                return false;
            }
            if (charged.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
    }

    /** Charges bytes that are held already, also beyond the limit. */
    public void charge(long bytes) {
        charged.addAndGet(bytes);
    }

    /**
     * Charges the bytes as soon as they fit, after those of earlier calls.
     *
     * @return completed on the thread that releases the capacity, so continuations must move to a thread of their own. If it is cancelled
     *     first, nothing is charged
     */
    public CompletableFuture<Void> chargeWhenFree(long bytes) {
        Waiter waiter = new Waiter(bytes, new CompletableFuture<>());
        synchronized (waiters) {
            waiters.add(waiter);
            hasWaiters = true;
        }
        CompletableFuture<?> unused = waiter.granted().exceptionally(cancelled -> {
            synchronized (waiters) {
                waiters.remove(waiter);
            }
            grantWaiters();
            return null;
        });
        grantWaiters();
        return waiter.granted();
    }

    /** Releases bytes that were charged. */
    public void release(long bytes) {
        charged.addAndGet(-bytes);
        if (hasWaiters) {
            grantWaiters();
        }
    }

    private void grantWaiters() {
        for (Waiter next = chargeFirstWaiter(); next != null; next = chargeFirstWaiter()) {
            if (!next.granted().complete(null)) {
                charged.addAndGet(-next.bytes());
            }
        }
    }

    /** Removes the first waiter and charges its bytes; null if there is none, or if they do not fit. */
    private Waiter chargeFirstWaiter() {
        synchronized (waiters) {
            Waiter first = waiters.isEmpty() ? null : waiters.iterator().next();
            boolean fits = first != null && tryCharge(first.bytes());
            if (fits) {
                waiters.remove(first);
            }
            hasWaiters = !waiters.isEmpty();
            return fits ? first : null;
        }
    }

    /** The error for a request that this share has no capacity for. It names the limit and the way out. */
    public String exhausted() {
        return String.format(
                Locale.ROOT,
                "this node's memory for %s (%.1f MiB) is in use; a retry can succeed, and a larger heap (-Xmx) raises the limit",
                use.label(),
                limitBytes / (double) (1 << 20));
    }
}
