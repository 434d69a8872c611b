package io.balsa.cap.gossip.core;

import java.util.List;

/**
 * What is known of one key: the versions that count, and all writes behind them. There are several versions where nodes wrote without
 * knowing of each other. Immutable.
 *
 * <p>Merging is commutative, associative and idempotent, so all nodes come to the same, in whatever order they hear of writes.
 *
 * @param history all writes to the key that were seen, those of the present versions among them
 * @param present sorted by their dots; empty if the key was removed
 */
public record Versions(VersionVector history, List<Version> present) {
    public Versions {
        present = List.copyOf(present);
    }
}
