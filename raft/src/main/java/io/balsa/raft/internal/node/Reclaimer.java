package io.balsa.raft.internal.node;

import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.port.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Bounds a resource that the groups of a host hold and can release, such as their logs. Fixed shares would make a busy group pay for a thousand idle
 * ones. So any group may take all of it, and once the sum exceeds the limit, groups release half: first those that have held the most for the
 * longest time. It measures only after growth, so an idle host pays nothing.
 */
final class Reclaimer implements Task {
    /** A release may take a thread and a snapshot's memory. */
    static final int MAX_RELEASING = 16;

    /** After this time, a release no longer delays those of other groups. */
    static final long HUNG_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_AGE_SECONDS = 60;
    private static final int CHECKS_PER_LIMIT = 8;

    private final long limitBytes;
    private final Clock clock;
    private final Signal wakeup;
    private final Map<Object, Holder> holders = new ConcurrentHashMap<>();
    private final AtomicLong growth = new AtomicLong();

    // Used by the task only.
    private final Queue<Holder> chosen = new ArrayDeque<>();
    private final List<Holder> releasing = new ArrayList<>();
    private boolean wasExceeded;
    private long checkedNanos;

    private final class Holder {
        final LongSupplier bytes;
        final Supplier<CompletableFuture<?>> release;
        final AtomicLong reportedBytes = new AtomicLong();
        volatile long usedNanos;
        CompletableFuture<?> released = CompletableFuture.completedFuture(null);
        long askedNanos;

        Holder(LongSupplier bytes, Supplier<CompletableFuture<?>> release) {
            this.bytes = bytes;
            this.release = release;
        }

        void used() {
            usedNanos = clock.nanoTime();
            long held = bytes.getAsLong();
            long grown = held - reportedBytes.getAndSet(held);
            if (grown > 0 && growth.addAndGet(grown) >= limitBytes / CHECKS_PER_LIMIT) {
                wakeup.signal();
            }
        }
    }

    private record Measured(Holder holder, long bytes, long ageSeconds) {}

    Reclaimer(long limitBytes, Clock clock, Signal wakeup) {
        this.limitBytes = limitBytes;
        this.clock = clock;
        this.wakeup = wakeup;
    }

    /** The limit with which the sum rests within a bound, although growth goes unnoticed between two checks. */
    static long limitToRestWithin(long boundBytes) {
        return boundBytes / (CHECKS_PER_LIMIT + 1) * CHECKS_PER_LIMIT;
    }

    /**
     * Adds a group. From any thread.
     *
     * @param bytes what it holds; called on any thread
     * @param release starts to release most of that; must not block
     * @return to be called after it may have grown
     */
    Runnable add(Object group, LongSupplier bytes, Supplier<CompletableFuture<?>> release) {
        Holder holder = new Holder(bytes, release);
        holders.put(group, holder);
        holder.used();
        return holder::used;
    }

    /** From any thread. */
    void remove(Object group) {
        holders.remove(group);
    }

    @Override
    public int doWork() {
        try {
            return reclaim();
        } catch (OutOfMemoryError | InternalError full) {
            // Now the bound matters most, so measure again at the next check.
            wasExceeded = true;
            return 0;
        }
    }

    private int reclaim() {
        long now = clock.nanoTime();
        releasing.removeIf(holder -> holder.released.isDone() || now - holder.askedNanos >= HUNG_NANOS);
        boolean isDue =
                growth.get() >= limitBytes / CHECKS_PER_LIMIT || (wasExceeded && now - checkedNanos >= RECHECK_NANOS);
        if (isDue && chosen.isEmpty()) {
            choose(now);
        }
        int work = 0;
        for (; releasing.size() < MAX_RELEASING && !chosen.isEmpty(); work++) {
            Holder holder = chosen.remove();
            holder.askedNanos = now;
            holder.reportedBytes.set(0);
            holder.released = holder.release.get();
            CompletableFuture<?> unused = holder.released.whenComplete((done, failure) -> wakeup.signal());
            releasing.add(holder);
        }
        return work;
    }

    /** A group that is still releasing does not count, so one that hangs takes nothing from the others. */
    private void choose(long now) {
        growth.set(0);
        checkedNanos = now;
        List<Measured> all = new ArrayList<>();
        for (Holder holder : holders.values()) {
            long age = Math.min(MAX_AGE_SECONDS, TimeUnit.NANOSECONDS.toSeconds(Math.max(0, now - holder.usedNanos)));
            all.add(new Measured(holder, holder.released.isDone() ? holder.bytes.getAsLong() : 0, age));
        }
        long total = all.stream().mapToLong(Measured::bytes).sum();
        wasExceeded = total > limitBytes || !releasing.isEmpty();
        if (total > limitBytes) {
            all.sort(Comparator.comparingLong(each -> -each.bytes() * (1 + each.ageSeconds())));
            for (int i = 0; total > limitBytes / 2; i++) {
                chosen.add(all.get(i).holder());
                total -= all.get(i).bytes();
            }
        }
    }

    @Override
    public long idleNanos() {
        return wasExceeded ? RECHECK_NANOS : Long.MAX_VALUE;
    }
}
