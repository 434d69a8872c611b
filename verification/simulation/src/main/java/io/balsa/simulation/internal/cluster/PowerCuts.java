package io.balsa.simulation.internal.cluster;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.simulation.internal.checkers.Position;
import io.balsa.simulation.internal.checkers.Votes;
import io.balsa.simulation.internal.machines.SimulatedDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The {@link Ledger}'s check of what would happen if all machines lost power now: whichever unsynced writes survive, no server that lacks a committed
 * entry could win an election. Injected power cuts try a few steps and one outcome each; this covers all of both.
 */
final class PowerCuts {
    /** A whole log. Logs share their beginnings, so there is one object per entry. */
    private static final class Chain {
        final long index;
        final long term;
        final Configuration configuration;
        /** Null for the log with which the cluster began. */
        final Chain previous;

        Chain(long index, long term, Configuration configuration, Chain previous) {
            this.index = index;
            this.term = term;
            this.configuration = configuration;
            this.previous = previous;
        }

        /** Section 5.4.1 of the paper. */
        boolean isAsUpToDateAs(Chain other) {
            return term > other.term || (term == other.term && index >= other.index);
        }
    }

    private final Cluster cluster;
    private final long base;
    private final Map<Position, Chain> logs = new HashMap<>();
    /** By index, from {@link #base} on. */
    private final List<Chain> committed = new ArrayList<>();

    /** @param base the index before the first entry of this cluster */
    PowerCuts(Cluster cluster, long base, Configuration first) {
        this.cluster = cluster;
        this.base = base;
        committed.add(new Chain(base, 0, first, null));
    }

    /**
     * Called when an entry is written or sent. Returns whether it is new.
     *
     * @param previousTerm that of the entry before it; any number if a snapshot covers that entry
     */
    boolean seen(LogEntry entry, long previousTerm) {
        if (logs.containsKey(Position.of(entry))) {
            return false;
        }
        Chain previous = logs.get(new Position(entry.index() - 1, previousTerm));
        if (previous == null && entry.index() - 1 > lastCommitted().index) {
            // A leader may send an entry before it has written or sent the one before. Both come again.
            return false;
        }
        previous = previous == null ? committedUpTo(entry.index() - 1) : previous;
        Configuration configuration = entry.type() == EntryType.CONFIGURATION
                ? Configuration.decode(entry.payload())
                : previous.configuration;
        logs.put(Position.of(entry), new Chain(entry.index(), entry.term(), configuration, previous));
        return true;
    }

    void committed(LogEntry entry) {
        seen(entry, lastCommitted().term);
        committed.add(logs.get(Position.of(entry)));
        check();
    }

    void check() {
        long commitIndex = lastCommitted().index;
        for (SimulatedNode candidate : cluster.nodes()) {
            for (Chain log : logsAfterCut(candidate)) {
                if (!hasCommitted(log, commitIndex)
                        && Votes.isMajority(log.configuration, voter -> wouldVote(voter, log))) {
                    throw cluster.world()
                            .fail(
                                    "power-cut",
                                    "after a power cut, " + candidate + " could win with a log up to " + log.index + "/"
                                            + log.term + ", which lacks the committed entry " + commitIndex);
                }
            }
        }
    }

    private boolean wouldVote(NodeId voter, Chain candidate) {
        SimulatedNode node = cluster.node(voter);
        return node != null && logsAfterCut(node).stream().anyMatch(candidate::isAsUpToDateAs);
    }

    /** The logs with which a server could restart; none if it has lost its data. */
    private List<Chain> logsAfterCut(SimulatedNode node) {
        if (node.isRuined()) {
            return List.of();
        }
        SimulatedDisk disk = node.disk();
        Chain snapshot = committedUpTo(disk.compactedIndex());
        List<Chain> possible = new ArrayList<>();
        possible.add(disk.lastSynced().map(last -> recovered(snapshot, last)).orElse(snapshot));
        disk.unsyncedEntries().forEach(last -> possible.add(recovered(snapshot, last)));
        return possible;
    }

    /** A restart discards a log that does not continue the snapshot. */
    private Chain recovered(Chain snapshot, LogEntry last) {
        Chain log = logs.get(Position.of(last));
        return log != null && hasCommitted(log, snapshot.index) ? log : snapshot;
    }

    private boolean hasCommitted(Chain log, long index) {
        Chain prefix = log;
        while (prefix.index >= index && prefix != committedUpTo(prefix.index)) {
            prefix = prefix.previous;
        }
        return prefix.index >= index;
    }

    private Chain lastCommitted() {
        return committed.get(committed.size() - 1);
    }

    private Chain committedUpTo(long index) {
        return committed.get((int) Math.max(0, Math.min(index - base, committed.size() - 1L)));
    }
}
