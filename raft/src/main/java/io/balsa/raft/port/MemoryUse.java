package io.balsa.raft.port;

import io.balsa.raft.internal.port.MemoryBudget;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * How much of its memory budget a server uses. Shares and parts are identified by name, since a newer server may have
 * more of them.
 *
 * @param heapBytes the heap that the budget divides
 * @param shares in a fixed order, followed by an empty one for each that is {@link #incomplete}
 * @param state what the replicated state consists of
 */
public record MemoryUse(long heapBytes, List<Share> shares, List<Part> state) {
    private static final int EXHAUSTED_PERCENT = 90;

    /** Full in normal operation, or reported by {@link StateSize}. */
    private static final Set<String> NEVER_EXHAUSTED = Set.of(
            MemoryBudget.Use.STATE.label(),
            MemoryBudget.Use.HISTORY.label(),
            MemoryBudget.Use.LOG.label(),
            MemoryBudget.Use.SNAPSHOTS.label());

    /**
     * One share of the budget.
     *
     * @param name such as {@code state} or {@code log}
     */
    public record Share(String name, long usedBytes, long limitBytes) {
        public Share {
            Objects.requireNonNull(name, "name");
        }
    }

    /**
     * One kind of data in the replicated state.
     *
     * @param name such as {@code keys} or {@code locks}
     */
    public record Part(String name, long bytes) {
        public Part {
            Objects.requireNonNull(name, "name");
        }
    }

    public MemoryUse {
        shares = List.copyOf(shares);
        state = List.copyOf(state);
    }

    /** The names of the shares that lack data which other nodes hold: the server is still fetching it, or has no memory for it. */
    public List<String> incomplete() {
        return shares.stream()
                .map(Share::name)
                .filter(name -> name.startsWith(MemoryBudget.INCOMPLETE))
                .map(name -> name.substring(MemoryBudget.INCOMPLETE.length()))
                .toList();
    }

    /** The shares that are used to 90% or more, and that reject or delay requests when they are full. The state is in {@link StateSize}. */
    public List<Share> exhausted() {
        return shares.stream()
                .filter(share -> !NEVER_EXHAUSTED.contains(share.name())
                        && share.usedBytes() > 0
                        && share.usedBytes() >= share.limitBytes() / 100.0 * EXHAUSTED_PERCENT)
                .toList();
    }
}
