package io.balsa.raft.internal.port;

import io.balsa.raft.port.MemoryUse;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Divides the memory of a node among everything that clients can make it hold. Each limit on memory is a share of this budget, so the
 * limits hold together as well as alone. What the shares leave of the heap is for the JVM's own objects and for the collector.
 *
 * <p>Thread-safe.
 */
public final class MemoryBudget {
    /** In a {@link MemoryUse}, an empty share with this prefix marks the share of that name as incomplete. */
    public static final String INCOMPLETE = "incomplete_";

    /** The smallest heap for which all shares fit together. On a smaller one, each still has the capacity for the largest request. */
    public static final long MIN_HEAP_BYTES = 256L << 20;

    /** The smallest limit of the replicated state. */
    public static final long MIN_STATE_BYTES = 1 << 20;

    /** Enough for a few of the largest requests or responses. */
    private static final long MIN_TRANSFER_BYTES = 4 << 20;

    private static final long MIN_RESULT_BYTES = 3 << 20;

    /** What memory is used for. */
    public enum Use {
        /** The replicated state, with stored results and prepared transactions. */
        STATE,
        /** What sessions, locks, counters, services and stored results may add to a full state. */
        RESERVE,
        /** Earlier values of keys. */
        HISTORY,
        /** Maps and services of the AP side. They are taken from the share of the state. */
        MAPS,
        /** What snapshots and backups in progress retain. */
        SNAPSHOTS,
        /** Log entries that are cached, or received and not yet applied. */
        LOG,
        /** Requests that are being received or executed, on all ports. */
        REQUESTS,
        /** Responses and events that clients have not read yet, on all ports. */
        RESPONSES,
        /** Watches, and reads that wait for a change. */
        WATCHES,
        /** Open connections of clients, on all ports. */
        CONNECTIONS;

        /** The name in metrics, in the status and in errors. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final long heapBytes;
    private final Map<Use, MemoryShare> shares = new EnumMap<>(Use.class);

    /**
     * Makes a budget of which nothing is used.
     *
     * @param heapBytes the maximum heap of the JVM
     * @param directBytes the maximum direct memory of the JVM, in which the network's buffers are
     * @param stateBytes the limit of the replicated state. Above {@link #defaultStateBytes}, it is taken from the other shares
     * @throws IllegalArgumentException if the limit of the state is less than {@link #MIN_STATE_BYTES}, or more than half of the heap
     */
    public MemoryBudget(long heapBytes, long directBytes, long stateBytes) {
        this.heapBytes = heapBytes;
        checkStateBytes(heapBytes, stateBytes);
        // Half of the heap for the state leaves the others a third of their usual size.
        long base = heapBytes - 4 * Math.max(0, stateBytes - defaultStateBytes(heapBytes));
        long network = Math.min(base / 16, directBytes / 8);
        add(Use.STATE, stateBytes);
        add(Use.RESERVE, reserveBytes(stateBytes));
        add(Use.HISTORY, stateBytes / 16);
        add(Use.MAPS, Math.min(stateBytes, heapBytes / 5));
        add(Use.SNAPSHOTS, Math.max(MIN_TRANSFER_BYTES, base / 32));
        add(Use.LOG, Math.max(MIN_TRANSFER_BYTES, base / 16) + base / 32);
        add(Use.REQUESTS, Math.max(MIN_TRANSFER_BYTES, network));
        add(Use.RESPONSES, Math.max(MIN_TRANSFER_BYTES, network));
        add(Use.WATCHES, base / 32);
        add(Use.CONNECTIONS, network);
    }

    private void add(Use use, long limitBytes) {
        shares.put(use, new MemoryShare(use, limitBytes));
    }

    /** A budget with the default limit of the state, for a JVM whose direct memory is as large as its heap, which is the default. */
    public static MemoryBudget ofHeap(long heapBytes) {
        return new MemoryBudget(heapBytes, heapBytes, defaultStateBytes(heapBytes));
    }

    /** The default limit of the replicated state in bytes: a third of the heap. */
    public static long defaultStateBytes(long heapBytes) {
        return Math.max(MIN_STATE_BYTES, heapBytes / 3);
    }

    /** How far a state may exceed its limit, in bytes: see {@link Use#RESERVE}. */
    public static long reserveBytes(long stateBytes) {
        return stateBytes / 16 * 7;
    }

    /** The part of the reserve that is for stored results, in bytes. Half of it holds the largest result. */
    public static long resultBytes(long stateBytes) {
        return Math.max(MIN_RESULT_BYTES, stateBytes / 32 * 3);
    }

    /**
     * Checks a limit of the replicated state against the heap.
     *
     * @return the limit
     * @throws IllegalArgumentException if it is less than {@link #MIN_STATE_BYTES}, or more than half of the heap
     */
    public static long checkStateBytes(long heapBytes, long stateBytes) {
        long max = heapBytes / 2;
        if (stateBytes < MIN_STATE_BYTES || stateBytes > max) {
            throw new IllegalArgumentException(
                    "the state may take from " + MIN_STATE_BYTES + " bytes to half of the heap, " + max + " bytes, not "
                            + stateBytes + "; a larger heap (-Xmx) has room for more");
        }
        return stateBytes;
    }

    /** The heap that this budget divides, in bytes. */
    public long heapBytes() {
        return heapBytes;
    }

    /** Reports what is used of this budget now. */
    public MemoryUse report(List<MemoryUse.Part> state) {
        Stream<MemoryUse.Share> used = Stream.of(Use.values())
                .map(use -> new MemoryUse.Share(
                        use.label(),
                        Math.max(0, share(use).usedBytes()),
                        share(use).limitBytes()));
        Stream<MemoryUse.Share> incomplete = Stream.of(Use.values())
                .filter(use -> share(use).isIncomplete())
                .map(use -> new MemoryUse.Share(INCOMPLETE + use.label(), 0, 0));
        return new MemoryUse(heapBytes, Stream.concat(used, incomplete).toList(), state);
    }

    /** The share for one use. */
    public MemoryShare share(Use use) {
        return shares.get(use);
    }
}
