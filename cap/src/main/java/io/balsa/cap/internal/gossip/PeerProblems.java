package io.balsa.cap.internal.gossip;

import io.balsa.cap.internal.gossip.core.MembersClock;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Counts dropped messages of other nodes, and logs the reason when it changes. Thread-safe. */
public final class PeerProblems {
    private static final Log LOG = Log.of(PeerProblems.class);

    private final NodeId self;
    private final Map<NodeId, String> last = new ConcurrentHashMap<>();
    private final Set<NodeId> otherClocks = ConcurrentHashMap.newKeySet();
    private final AtomicLong dropped = new AtomicLong();

    public PeerProblems(NodeId self) {
        this.self = self;
    }

    public void report(NodeId peer, String reason) {
        dropped.incrementAndGet();
        if (!reason.equals(last.put(peer, reason))) {
            LOG.warn("{} drops messages of node {}: {}", self, peer, reason);
        }
    }

    /**
     * Looks at the clock of another node. Logs once if it differs too much.
     *
     * @param aheadMillis how far it is ahead of this node's
     */
    public void compareClocks(NodeId peer, long aheadMillis) {
        if (Math.abs(aheadMillis) <= MembersClock.MOST_APART_MILLIS) {
            otherClocks.remove(peer);
        } else if (otherClocks.add(peer)) {
            LOG.warn(
                    "the clock of node {} is {} {} that of node {}: set it, for example by NTP; until then, maps go by the clocks of most"
                            + " nodes",
                    peer,
                    Duration.ofMillis(Math.abs(aheadMillis)).truncatedTo(ChronoUnit.SECONDS),
                    aheadMillis > 0 ? "ahead of" : "behind",
                    self);
        }
    }

    public long dropped() {
        return dropped.get();
    }
}
