package io.balsa.cap.internal.gossip.core;

import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.ALL;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.beyond;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.latestRun;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.onlyIf;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.sizeOf;
import static io.balsa.cap.internal.gossip.core.VersionVectorAccess.upTo;

import io.balsa.cap.gossip.core.Dot;
import io.balsa.cap.gossip.core.Replica;
import io.balsa.cap.gossip.core.VersionVector;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds earlier runs of nodes that have ended, and of which all members have every write. The entries of these runs in version vectors can then be
 * joined into one ({@link VersionVectorAccess#ALL}).
 */
final class EndedRuns {
    /** A message of an ended run may still be on its way to a member for this number of intervals. */
    private static final int INTERVALS = 10;

    /**
     * With more runs of one node, members that can't be reached are not waited for. Otherwise a node that starts again and again would
     * fill all messages while another one is down. A write of an ended run that only such a member has is lost then.
     */
    static final int MOST_RUNS = 256;

    /**
     * The earlier runs of a node, which have looked complete for some intervals.
     *
     * @param last no run of the node with this or a lower number writes any more
     */
    private record Candidate(Replica last, VersionVector writes, int intervals) {}

    private final WriteIndex index;
    private Map<NodeId, Candidate> candidates = Map.of();
    /** What was shared last, and how often since a member connected. */
    private VersionVector lastShared = VersionVector.EMPTY;

    private int timesShared;

    /** Writes that this copy had no capacity for. If it closed their runs, the others would take them for removed. */
    private VersionVector leftOut = VersionVector.EMPTY;

    EndedRuns(WriteIndex index) {
        this.index = index;
    }

    void leftOut(VersionVector writes) {
        leftOut = leftOut.merge(writes);
    }

    /**
     * Looks once in each interval.
     *
     * @param seen what this node has seen
     * @param hash of this copy
     * @param isFetching whether this copy is still fetching what the members have
     * @param peers all other members
     * @return the ended runs of which all members have all writes, as the entries that may take their place
     */
    VersionVector complete(VersionVector seen, long hash, boolean isFetching, Map<NodeId, MapPeer> peers) {
        leftOut = peers.values().stream().allMatch(peer -> peer.hash == hash)
                ? VersionVector.EMPTY
                : beyond(leftOut, seen);
        Map<NodeId, Candidate> found = new HashMap<>();
        List<Dot> complete = new ArrayList<>();
        for (NodeId node : nodes(seen)) {
            Candidate before = candidates.get(node);
            // Further runs of the node do not matter: there may be a new one in each interval.
            Replica last = before != null ? before.last() : new Replica(node, Math.max(1, latestRun(seen, node)) - 1);
            VersionVector ended = upTo(seen, last);
            if (sizeOf(upTo(leftOut, last)) > 0 || !isComplete(last, ended, seen, hash, peers)) {
                continue;
            }
            if (isFetching && sizeOf(heldBack(last, seen)) > 0) {
                // The writes before these may be in parts that are yet to come, and must not count as lost.
                continue;
            }
            boolean isSame = before != null && before.writes().equals(ended);
            int passed = peers.values().stream().allMatch(peer -> peer.isHeard || isGivenUp(peer, ended)) ? 1 : 0;
            Candidate now = new Candidate(last, ended, isSame ? before.intervals() + passed : 1);
            found.put(node, now);
            if (now.intervals() > INTERVALS) {
                complete.add(new Dot(last, ALL));
            }
        }
        candidates = found;
        peers.values().forEach(peer -> peer.isHeard = false);
        return VersionVector.EMPTY.withAll(complete);
    }

    private static boolean isGivenUp(MapPeer peer, VersionVector ended) {
        return sizeOf(ended) > MOST_RUNS && !peer.isConnected;
    }

    /** The nodes that may have runs to join. A departed one has none, unless some of its writes are not final yet. */
    private Set<NodeId> nodes(VersionVector seen) {
        Set<NodeId> nodes = new HashSet<>();
        seen.withoutDeparted().forEach((run, number) -> nodes.add(run.node()));
        for (Replica run : index.runs()) {
            if (seen.get(run) != ALL && latestRun(seen, run.node()) > 0) {
                nodes.add(run.node());
            }
        }
        return nodes;
    }

    /** Whether there is something to join, and no member has more of it than this node. */
    private boolean isComplete(
            Replica last, VersionVector ended, VersionVector seen, long hash, Map<NodeId, MapPeer> peers) {
        if (seen.get(last) == ALL
                || (sizeOf(ended) == 0 && index.runs(last.node(), last.run()).isEmpty())) {
            return false;
        }
        for (Map.Entry<NodeId, MapPeer> entry : peers.entrySet()) {
            MapPeer peer = entry.getValue();
            if (isGivenUp(peer, ended)) {
                continue;
            }
            if (peer.seen.get(last) == ALL) {
                // Its entry no longer says how many writes there were. Those that this copy has yet to fetch would
                // count as removed.
                if (peer.hash != hash) {
                    return false;
                }
                continue;
            }
            VersionVector there = upTo(peer.seen, last);
            boolean isComplete = entry.getKey().equals(last.node())
                    // It has forgotten its earlier runs, and learns of them from the others.
                    ? ended.containsAll(there)
                    : there.equals(ended) && latestRun(peer.seen, last.node()) > last.run();
            if (!isComplete) {
                return false;
            }
        }
        return true;
    }

    /**
     * Writes of ended runs that this node holds back, since it lacks some before them, and no member is known to have those. Each member may
     * hold back others, so they are to be sent to all. They are given a few times only, in case messages are lost.
     */
    VersionVector toShare(VersionVector seen, Map<NodeId, MapPeer> peers) {
        VersionVector all = VersionVector.EMPTY;
        for (NodeId node : nodes(seen)) {
            all = all.merge(heldBack(new Replica(node, Math.max(1, latestRun(seen, node)) - 1), seen));
        }
        all = onlyIf(all, run -> peers.values().stream().allMatch(peer -> peer.seen.get(run) <= seen.get(run)));
        timesShared = all.equals(lastShared) ? timesShared + 1 : 1;
        lastShared = all;
        return timesShared <= INTERVALS / 2 ? all : VersionVector.EMPTY;
    }

    /** A member that was out of reach has not got what was shared. */
    void shareAgain() {
        timesShared = 0;
    }

    private VersionVector heldBack(Replica last, VersionVector seen) {
        VersionVector writes = VersionVector.EMPTY;
        for (Replica run : index.runs(last.node(), last.run())) {
            writes = writes.with(new Dot(run, index.last(run)));
        }
        return beyond(writes, seen);
    }

    /**
     * The writes among them that all members have had the time to share, as of the last call of {@link #complete}. What came before them and is
     * still missing is lost for ever.
     */
    VersionVector shared(VersionVector seen) {
        VersionVector all = VersionVector.EMPTY;
        for (Candidate candidate : candidates.values()) {
            if (candidate.intervals() == INTERVALS / 2) {
                all = all.merge(heldBack(candidate.last(), seen));
            }
        }
        return all;
    }
}
