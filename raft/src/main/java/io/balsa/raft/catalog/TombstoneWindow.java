package io.balsa.raft.catalog;

import io.balsa.raft.core.NodeId;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Resends tombstones to one peer, as fast as it responds. All are due after a start or a change of hosts, and calls and live groups would queue
 * behind them. Used with the catalog's lock held.
 */
final class TombstoneWindow {
    static final int MAX_IN_FLIGHT = 128;

    private final GroupCatalog catalog;
    private final NodeId peer;
    private final Set<Name> queued = new LinkedHashSet<>();
    private final Set<Name> inFlight = new HashSet<>();
    private boolean isAdvancing;

    TombstoneWindow(GroupCatalog catalog, NodeId peer) {
        this.catalog = catalog;
        this.peer = peer;
    }

    /** Starts a round of retries. Unless responses still advance the queue, what is in flight counts as lost. */
    void retry() {
        if (!isAdvancing) {
            inFlight.clear();
        }
        isAdvancing = false;
    }

    /** Whether the peer has agreed to a tombstone in this round, while others were queued. */
    boolean isAdvancing() {
        return isAdvancing;
    }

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
