package io.balsa.raft.internal.group.trial;

import io.balsa.raft.internal.state.spill.SpareHeap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/** What the trials of all groups in a JVM share: its heap, and one permit to run. Thread-safe. */
public final class TrialBudget {
    public static final TrialBudget OF_JVM =
            new TrialBudget(Runtime.getRuntime().maxMemory(), SpareHeap::usedAfterCollection);

    /** The share of the heap that the manual allows for states. */
    private static final int STATES_PERCENT = 60;

    /** Beyond this share, a collector runs almost all the time. */
    private static final int USABLE_PERCENT = 90;

    /** A copy of this size needs less than the buffers of a snapshot, however full the heap is. */
    private static final long TRIVIAL_BYTES = 4 << 20;

    /** Held during a trial, until that is overdue. */
    final Semaphore permit = new Semaphore(1, true);

    private final long heapBytes;
    private final LongSupplier usedBytes;
    private final Map<SnapshotTrials, Long> states = new ConcurrentHashMap<>();

    /** @param usedBytes estimates the live objects of the whole heap */
    public TrialBudget(long heapBytes, LongSupplier usedBytes) {
        this.heapBytes = heapBytes;
        this.usedBytes = usedBytes;
    }

    void add(SnapshotTrials state) {
        states.put(state, 0L);
    }

    /** Does nothing for a state that was removed. */
    void resize(SnapshotTrials state, long bytes) {
        states.replace(state, bytes);
    }

    void remove(SnapshotTrials state) {
        states.remove(state);
    }

    /** Whether a copy and all states stay within the share that the manual allows. */
    boolean fitsBesideStates(long copyBytes) {
        return copyBytes <= TRIVIAL_BYTES || heapForStatesAnd(copyBytes) <= heapBytes;
    }

    /** Whether it also fits beside all else in the heap. Ask with the permit, so that no other copy counts. */
    boolean fits(long copyBytes) {
        return copyBytes <= TRIVIAL_BYTES || heapFor(copyBytes) <= heapBytes;
    }

    /** Whether a restored state would not fit even by itself. */
    boolean exceedsHeap(long copyBytes) {
        return copyBytes > heapBytes;
    }

    /** The smallest heap in which a copy fits. */
    long heapFor(long copyBytes) {
        return Math.max(heapForStatesAnd(copyBytes), (usedBytes.getAsLong() + copyBytes) * 100 / USABLE_PERCENT);
    }

    private long heapForStatesAnd(long copyBytes) {
        return (states.values().stream().mapToLong(Long::longValue).sum() + copyBytes) * 100 / STATES_PERCENT;
    }

    /** How much a trial sets aside; see {@link HeapReserve}. A small copy could be completed from it. */
    long reserveFor(long copyBytes) {
        return Math.min(copyBytes, heapBytes / 100 * (100 - USABLE_PERCENT) / 2);
    }
}
