package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** All that a host knows of one name. Changed with the lock of its {@link GroupCatalog} held. */
final class Name {
    final String group;
    final Map<NodeId, CatalogEntry> heard = new TreeMap<>();
    volatile CatalogEntry saved = CatalogEntry.NONE;

    /** Ahead of {@link #saved} while the replica stops. */
    Incarnation known = Incarnation.NONE;

    /** The start, stop or erasure in flight. */
    CompletableFuture<?> work = CompletableFuture.completedFuture(null);

    /** Whether data may be left that belongs to no replica. */
    boolean hasLeftovers;

    boolean isStopping;

    /** Whether a call of this host waits for the name. */
    boolean hasCall;

    /** Whether {@link #work} is the trial of restored data, during which the replica does not run. */
    volatile boolean isOnTrial;

    /** Whether the replica must start again, because a restore has stopped it and did not replace it. */
    boolean needsRestart;

    /** Whether the saved entry was corrupt. It may have been a promise, so the host stores nothing until the others have responded. */
    boolean isForgotten;

    /** The same object as {@link #known} while no step is due and each peer agrees, or is left to its {@link TombstoneWindow}. Ticks skip such a name, so idle groups cost little. */
    Incarnation settled;

    /** How many steps any host is known to have taken for the name. Each is progress for a call that waits for it. */
    long steps;

    Configuration applied = Configuration.EMPTY;
    CompletableFuture<?> change = CompletableFuture.completedFuture(null);
    int changes;

    // The leader's latest report of a move, and how many it has made.
    long lastIndex;
    Map<NodeId, Long> learners = Map.of();
    long reports;

    Name(String group) {
        this.group = group;
    }

    /** The members of this host's replica, if it shares no ID with the known group: one backup was restored on several hosts. Otherwise empty. */
    Configuration rivalMembers() {
        if (applied.isEmpty() || !saved.lastMembers().isEmpty()) {
            return saved.lastMembers();
        }
        return Collections.disjoint(allIds(applied), allIds(known.members())) ? applied : Configuration.EMPTY;
    }

    private static List<NodeId> allIds(Configuration members) {
        return Stream.concat(members.members().stream(), members.removed().stream())
                .toList();
    }

    /** Names the hosts that run another group under this name, if any do. */
    Optional<String> conflict(NodeId self) {
        Map<NodeId, CatalogEntry> rivals = new TreeMap<>(heard);
        rivals.put(self, saved);
        rivals.values().removeIf(entry -> !isRival(entry));
        return rivals.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "group '" + group + "' has another history on " + rivals.keySet()
                                + "; to keep one and erase the others, call recover(group) on its host, or see `balsa recover --replace`");
    }

    private boolean isRival(CatalogEntry entry) {
        Incarnation other = entry.incarnation();
        return entry.replica().isPresent()
                && known.phase() == Incarnation.Phase.ACTIVE
                && other.number() == known.number()
                && !other.mayBeUnborn()
                && !known.mayBeUnborn()
                && (!other.isSameGroup(known) || !entry.lastMembers().isEmpty());
    }

    /** Whether its group was deleted, and no call waits for the peers to agree on that. */
    boolean isIdleTombstone() {
        return !hasCall && known.phase() == Incarnation.Phase.DELETED && !known.equals(Incarnation.NONE);
    }

    boolean isAgreedBy(NodeId peer) {
        CatalogEntry entry = heard.get(peer);
        return entry != null && entry.incarnation().equals(saved.incarnation());
    }
}
