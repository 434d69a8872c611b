package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.NodeId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeSet;

/**
 * Resends tombstones to one peer, as fast as it responds. All are due after a start or a change of hosts, and calls and live groups would queue
 * behind them. Used with the catalog's lock held.
 */
final class TombstoneWindow {
    static final int MAX_IN_FLIGHT = 128;

    private final GroupCatalog catalog;
    private final NodeId peer;
    private final Set<Name> queued;
    private final Set<Name> inFlight = new HashSet<>();
    private boolean isAdvancing;

    TombstoneWindow(GroupCatalog catalog, NodeId peer) {
        this.catalog = catalog;
        this.peer = peer;
        // One exchange serves both hosts, so they start at opposite ends and meet in the middle.
        Comparator<Name> order = Comparator.comparing(name -> name.group);
        this.queued = new TreeSet<>(catalog.self.compareTo(peer) < 0 ? order : order.reversed());
    }

    /** Starts a round of retries. Unless responses still advance the queue, what is in flight counts as lost. */
    void retry() {
        if (!isAdvancing) {
            queued.addAll(inFlight);
            inFlight.clear();
            fill();
        }
        isAdvancing = false;
    }

    /** Whether the peer has agreed to a tombstone in this round, while others were queued. */
    boolean isAdvancing() {
        return isAdvancing;
    }

    /** Sends it in its turn, and again until the peer responds. */
    void send(Name name) {
        if (!inFlight.contains(name)) {
            queued.add(name);
            fill();
        }
    }

    /** The peer has sent its entry. */
    void received(Name name) {
        if (inFlight.remove(name)) {
            isAdvancing |= !queued.isEmpty() && name.isAgreedBy(peer);
            fill();
        }
    }

    private void fill() {
        for (Iterator<Name> next = queued.iterator(); next.hasNext() && inFlight.size() < MAX_IN_FLIGHT; ) {
            Name name = next.next();
            next.remove();
            if (!name.isAgreedBy(peer)) {
                inFlight.add(name);
                catalog.send(peer, name, true);
            }
        }
    }
}
