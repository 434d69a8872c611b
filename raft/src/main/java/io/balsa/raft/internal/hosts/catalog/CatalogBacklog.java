package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds out whether a call may still be queued behind the steps of other groups, on this host or on a peer. Each step
 * takes a sync, and a host takes them one at a time. Used with the catalog's lock held.
 *
 * <p>A round trip queues behind a peer's messages, and a tick behind those of this host. So after both, which make one
 * pass, the hosts have worked through the backlog that they had when it began.
 */
final class CatalogBacklog {
    private final GroupCatalog catalog;
    private final Map<NodeId, Long> lastActiveNanos = new TreeMap<>();

    /** The entries that each peer has sent under another roster, since it was last active under this host's. */
    private final Map<NodeId, Map<String, CatalogEntry>> ignored = new TreeMap<>();

    private long roundTrip;
    private boolean hasTicked = true;
    private long passes;

    CatalogBacklog(GroupCatalog catalog) {
        this.catalog = catalog;
    }

    /** Notes that a host has taken a step, or has sent an entry that is new to this one. */
    void noteActive(NodeId host) {
        lastActiveNanos.put(host, catalog.host.nanoTime());
        ignored.remove(host);
    }

    /** A later roster queues behind a peer's backlog too. Until the peer has it, each new entry shows that it advances. */
    void noteIgnored(NodeId peer, String group, CatalogEntry entry) {
        if (!entry.equals(ignored.computeIfAbsent(peer, any -> new TreeMap<>()).put(group, entry))) {
            lastActiveNanos.put(peer, catalog.host.nanoTime());
        }
    }

    void ticked() {
        hasTicked = true;
    }

    void peersChanged(Set<NodeId> peers) {
        lastActiveNanos.keySet().removeIf(host -> !host.equals(catalog.self) && !peers.contains(host));
        ignored.keySet().retainAll(peers);
    }

    /** A host that has hung since then is not among them, so no pass waits for it. */
    Set<NodeId> activeSince(long nanos) {
        Set<NodeId> active = new TreeSet<>(lastActiveNanos.keySet());
        active.removeIf(host -> lastActiveNanos.get(host) - nanos <= 0);
        return active;
    }

    /** Returns how many passes are complete. It begins the next one once these hosts have completed the current one. */
    long passes(Set<NodeId> active) {
        if (hasTicked && catalog.roundTrips.caughtUp(active, roundTrip).equals(active)) {
            passes++;
            hasTicked = false;
            roundTrip = catalog.roundTrips.begin();
        }
        return passes;
    }
}
