package io.balsa.cap.internal.gossip;

import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryBudget.Use;
import io.balsa.raft.internal.port.MemoryShare;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Charges the maps of a {@link GossipDriver} to the node's memory budget, and decides how far they may grow. They share
 * the limit of the replicated state. Thread-safe.
 */
public final class MapMemory {
    /** The service registry may exceed the limit of the state by this fraction of it. */
    private static final int RESERVE_DIVISOR = 32;

    private static final int MESSAGE_DIVISOR = 32;
    private static final long MIN_MESSAGE_BYTES = 8 << 20;
    private static final long MAX_MESSAGE_BYTES = 64 << 20;

    private final MemoryBudget budget;
    private final MemoryShare maps;
    private final MemoryShare state;

    public MapMemory(MemoryBudget budget) {
        this.budget = budget;
        this.maps = budget.share(Use.MAPS);
        this.state = budget.share(Use.STATE);
    }

    /** Charges bytes that are held already, or releases them if the number is negative. */
    public void add(long bytes) {
        if (bytes >= 0) {
            maps.charge(bytes);
        } else {
            maps.release(-bytes);
        }
    }

    /** The largest message of a member, and also the most bytes of messages that may wait. */
    public int maxMessageBytes() {
        return (int) Math.min(MAX_MESSAGE_BYTES, Math.max(MIN_MESSAGE_BYTES, budget.heapBytes() / MESSAGE_DIVISOR));
    }

    /** The heap that the tombstones of one map may take. */
    long maxRemovedBytes(long maxMapBytes) {
        return Math.min(maxMapBytes, maps.limitBytes() / 2) / 4;
    }

    /**
     * Why this node accepts no write that adds to a map; empty if it does.
     *
     * @param hasReserve whether the map must still work when the state is full
     */
    Optional<String> rejection(long mapBytes, boolean hasReserve) {
        long reserve = hasReserve ? reserveBytes() : 0;
        if (mapBytes < reserve) {
            return Optional.empty();
        }
        long used = maps.usedBytes();
        if (used >= maps.limitBytes() + reserve) {
            return Optional.of(
                    "maps and services take " + mebibytes(used) + " of this node's " + mebibytes(maps.limitBytes())
                            + " MiB for them; a retry helps only after keys or instances are removed, or with a larger heap (-Xmx)");
        }
        return used + state.usedBytes() < state.limitBytes() + reserve
                ? Optional.empty()
                : Optional.of(
                        "maps and services (" + mebibytes(used) + " MiB) and the replicated state ("
                                + mebibytes(state.usedBytes()) + " MiB) have reached their common limit of "
                                + mebibytes(state.limitBytes())
                                + " MiB; a retry helps only after keys are removed, or with a larger heap (-Xmx) or state.max_bytes");
    }

    /**
     * Whether writes of other members must wait. The cluster has acknowledged them, perhaps under higher limits or on both sides of a
     * partition. So only the heap bounds a merge, however low the limit of the state is.
     */
    boolean isFullForMerges() {
        return maps.usedBytes() + state.usedBytes() + budget.share(Use.RESERVE).usedBytes()
                >= Math.max(budget.heapBytes() / 3 * 2, state.limitBytes() + maps.limitBytes() + 2 * reserveBytes());
    }

    /** Has the node's status report it while a map lacks writes of other members. */
    public void trackCopy(BooleanSupplier isIncomplete) {
        maps.trackCopy(isIncomplete);
    }

    private long reserveBytes() {
        return state.limitBytes() / RESERVE_DIVISOR;
    }

    private static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f", bytes / (double) (1 << 20));
    }
}
