package io.balsa.cap.gossip.core;

import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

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
    private static final Comparator<Version> BY_DOT = Comparator.comparing(Version::dot);

    public Versions {
        present = List.copyOf(present);
    }

    /** Whether the key is gone, by all that is known. */
    boolean isRemoved() {
        for (Version version : present) {
            if (!version.isRemoval()) {
                return false;
            }
        }
        return true;
    }

    /** What both know together. */
    Versions merge(Versions other, MergeStrategy strategy) {
        List<Version> merged = new ArrayList<>(2);
        for (Version mine : present) {
            if (!strategy.isReplaced(mine.dot(), other.history) || other.has(mine.dot())) {
                merged.add(mine);
            }
        }
        for (Version theirs : other.present) {
            if (!strategy.isReplaced(theirs.dot(), history)) {
                merged.add(theirs);
            }
        }
        merged.sort(BY_DOT);
        return new Versions(history.merge(other.history), strategy.settle(merged));
    }

    /** Leaves out some versions, which are known to be replaced or removed. */
    Versions without(Predicate<Version> isGone) {
        List<Version> left =
                present.stream().filter(version -> !isGone.test(version)).toList();
        return left.size() == present.size() ? this : new Versions(history, left);
    }

    /** The same with another dot for the write of a run, and perhaps another time. The versions of others stay. */
    Versions renumbered(Replica before, Dot dot, UnaryOperator<HybridTime> time) {
        List<Version> changed = new ArrayList<>(present.size());
        for (Version version : present) {
            boolean isOfRun = version.dot().replica().equals(before);
            changed.add(isOfRun ? new Version(dot, time.apply(version.time()), version.value()) : version);
        }
        changed.sort(BY_DOT);
        return new Versions(history.with(dot), changed);
    }

    /** About how much memory the values take, in bytes. */
    long bytes() {
        long bytes = 0;
        for (Version version : present) {
            bytes += version.value() == null ? 0 : version.value().length;
        }
        return bytes;
    }

    /** The present versions alone, as the history of a key whose older writes no member has any more. */
    VersionVector latest() {
        VersionVector latest = VersionVector.EMPTY;
        for (Version version : present) {
            latest = latest.with(version.dot());
        }
        return latest;
    }

    /** Whether a run has written the key, and a value from another run of its node is still present. */
    boolean hidesWriteOf(Replica run) {
        return history.get(run) > 0
                && present.stream()
                        .filter(version -> !version.isRemoval())
                        .map(version -> version.dot().replica())
                        .anyMatch(writer -> writer.node().equals(run.node()) && !writer.equals(run));
    }

    /** The node that wrote a present version, if a later run of it has written the key too. */
    Optional<NodeId> nodeWithHiddenRun() {
        return present.stream()
                .map(version -> version.dot().replica())
                .filter(writer -> history.latestRun(writer.node()) > writer.run())
                .map(Replica::node)
                .findFirst();
    }

    boolean has(Dot dot) {
        for (Version version : present) {
            if (version.dot().equals(dot)) {
                return true;
            }
        }
        return false;
    }
}
