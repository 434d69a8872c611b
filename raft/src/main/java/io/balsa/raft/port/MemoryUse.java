package io.balsa.raft.port;

import io.balsa.raft.internal.port.MemoryBudget;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How much of its {@link MemoryBudget} a server uses. Shares and parts are identified by name, since a newer server may have more of them.
 *
 * @param heapBytes the heap that the budget divides
 * @param shares in the order of {@link MemoryBudget.Use}, followed by an empty one for each that is {@link #incomplete}
 * @param state what the replicated state consists of
 */
public record MemoryUse(long heapBytes, List<Share> shares, List<Part> state) {
    private static final int EXHAUSTED_PERCENT = 90;

    private static final String INCOMPLETE = "incomplete_";

    /** Full in normal operation, or reported by {@link StateSize}. */
    private static final Set<String> NEVER_EXHAUSTED = Set.of(
            MemoryBudget.Use.STATE.label(),
            MemoryBudget.Use.HISTORY.label(),
            MemoryBudget.Use.LOG.label(),
            MemoryBudget.Use.SNAPSHOTS.label());

    /**
     * One share of the budget.
     *
     * @param name the {@link MemoryBudget.Use#label}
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

    /** What is used of a budget now. */
    public static MemoryUse of(MemoryBudget budget, List<Part> state) {
        Stream<Share> shares = Stream.of(MemoryBudget.Use.values())
                .map(use -> new Share(
                        use.label(),
                        Math.max(0, budget.share(use).usedBytes()),
                        budget.share(use).limitBytes()));
        Stream<Share> incomplete = Stream.of(MemoryBudget.Use.values())
                .filter(use -> budget.share(use).isIncomplete())
                .map(use -> new Share(INCOMPLETE + use.label(), 0, 0));
        return new MemoryUse(
                budget.heapBytes(), Stream.concat(shares, incomplete).toList(), state);
    }

    /** The names of the shares that lack data which other nodes hold: the server is still fetching it, or has no memory for it. */
    public List<String> incomplete() {
        return shares.stream()
                .map(Share::name)
                .filter(name -> name.startsWith(INCOMPLETE))
                .map(name -> name.substring(INCOMPLETE.length()))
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
