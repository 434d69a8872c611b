package io.balsa.cap.internal.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.latestRun;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.replaces;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.HybridTime;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.Version;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.cap.gossip.core.Versions;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** How the {@link Versions} of a key merge under each {@link MergeStrategy}, and what a replica asks of them. */
public final class MergeRules {
    private static final Comparator<Version> BY_DOT = Comparator.comparing(Version::dot);
    private static final Comparator<Version> BY_TIME =
            Comparator.comparing(Version::time).thenComparing(Version::dot);

    private MergeRules() {}

    /** Of the versions that no known write has replaced, those that must be kept. */
    static List<Version> settle(MergeStrategy strategy, List<Version> versions) {
        return switch (strategy) {
            case LAST_WRITE_WINS -> versions.size() <= 1 ? versions : List.of(latest(versions));
            // All values are kept: a removal may have seen only some of them.
            case VERSION_VECTOR, CONFLICT_FREE ->
                versions.stream().filter(version -> !version.isRemoval()).toList();
        };
    }

    /** Whether the writes to a key stand for another write to it. */
    private static boolean isReplaced(MergeStrategy strategy, Dot dot, VersionVector history) {
        // Where the last write wins, only the time counts besides. Two orders could contradict each other, and then no
        // version would be left.
        return strategy == MergeStrategy.LAST_WRITE_WINS ? history.contains(dot) : replaces(history, dot);
    }

    /** The version with the latest time. The list must not be empty. */
    public static Version latest(List<Version> versions) {
        return versions.stream().max(BY_TIME).orElseThrow();
    }

    /** Whether the key is gone, by all that is known. */
    public static boolean isRemoved(Versions versions) {
        for (Version version : versions.present()) {
            if (!version.isRemoval()) {
                return false;
            }
        }
        return true;
    }

    /** What both know together. */
    static Versions merge(Versions versions, Versions other, MergeStrategy strategy) {
        List<Version> merged = new ArrayList<>(2);
        for (Version mine : versions.present()) {
            if (!isReplaced(strategy, mine.dot(), other.history()) || has(other, mine.dot())) {
                merged.add(mine);
            }
        }
        for (Version theirs : other.present()) {
            if (!isReplaced(strategy, theirs.dot(), versions.history())) {
                merged.add(theirs);
            }
        }
        merged.sort(BY_DOT);
        return new Versions(versions.history().merge(other.history()), settle(strategy, merged));
    }

    /** Leaves out some versions, which are known to be replaced or removed. */
    static Versions without(Versions versions, Predicate<Version> isGone) {
        List<Version> left = versions.present().stream()
                .filter(version -> !isGone.test(version))
                .toList();
        return left.size() == versions.present().size() ? versions : new Versions(versions.history(), left);
    }

    /** The same with another dot for the write of a run, and perhaps another time. The versions of others stay. */
    static Versions renumbered(Versions versions, Replica before, Dot dot, UnaryOperator<HybridTime> time) {
        List<Version> changed = new ArrayList<>(versions.present().size());
        for (Version version : versions.present()) {
            boolean isOfRun = version.dot().replica().equals(before);
            changed.add(isOfRun ? new Version(dot, time.apply(version.time()), version.value()) : version);
        }
        changed.sort(BY_DOT);
        return new Versions(versions.history().with(dot), changed);
    }

    /** About how much memory the values take, in bytes. */
    static long bytes(Versions versions) {
        long bytes = 0;
        for (Version version : versions.present()) {
            bytes += version.value() == null ? 0 : version.value().length;
        }
        return bytes;
    }

    /** The present versions alone, as the history of a key whose older writes no member has any more. */
    static VersionVector presentWrites(Versions versions) {
        VersionVector latest = VersionVector.EMPTY;
        for (Version version : versions.present()) {
            latest = latest.with(version.dot());
        }
        return latest;
    }

    /** Whether a run has written the key, and a value from another run of its node is still present. */
    static boolean hidesWriteOf(Versions versions, Replica run) {
        return versions.history().get(run) > 0
                && versions.present().stream()
                        .filter(version -> !version.isRemoval())
                        .map(version -> version.dot().replica())
                        .anyMatch(writer -> writer.node().equals(run.node()) && !writer.equals(run));
    }

    /** The node that wrote a present version, if a later run of it has written the key too. */
    static Optional<NodeId> nodeWithHiddenRun(Versions versions) {
        return versions.present().stream()
                .map(version -> version.dot().replica())
                .filter(writer -> latestRun(versions.history(), writer.node()) > writer.run())
                .map(Replica::node)
                .findFirst();
    }

    static boolean has(Versions versions, Dot dot) {
        for (Version version : versions.present()) {
            if (version.dot().equals(dot)) {
                return true;
            }
        }
        return false;
    }
}
