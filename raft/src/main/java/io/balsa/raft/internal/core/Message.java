package io.balsa.raft.internal.core;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** A message between two servers of a group. Immutable. The fields have the names of the paper and the thesis. */
public sealed interface Message {
    /** The server that sent it. */
    NodeId from();

    /** The server that must receive it. */
    NodeId to();

    /** The sender's current term. For {@link PreVote}, the term in which the sender would campaign. */
    long term();

    /**
     * Asks whether the receiver would vote for the sender, without changing any term (thesis, section 9.6).
     *
     * @param term the term in which the sender would campaign: its current term + 1
     */
    record PreVote(NodeId from, NodeId to, long term, long lastLogIndex, long lastLogTerm) implements Message {}

    /**
     * The answer to {@link PreVote}.
     *
     * @param term the requested term if the pre-vote is granted; otherwise the sender's current term
     */
    record PreVoteResponse(NodeId from, NodeId to, long term, boolean granted) implements Message {}

    /**
     * Asks for a vote (section 5.2 of the paper).
     *
     * @param leadershipTransfer whether the leader itself asked for this election; voters then need not protect that leader
     *     (thesis, section 4.2.3)
     */
    record RequestVote(
            NodeId from, NodeId to, long term, long lastLogIndex, long lastLogTerm, boolean leadershipTransfer)
            implements Message {}

    /** The answer to {@link RequestVote}. */
    record RequestVoteResponse(NodeId from, NodeId to, long term, boolean granted) implements Message {}

    /**
     * Replicates entries; without entries, a heartbeat (section 5.3 of the paper).
     *
     * @param prevLogIndex the index just before the first entry, at least 0
     * @param prevLogTerm the term of the entry at {@code prevLogIndex}; 0 for index 0
     * @param entries consecutive entries from {@code prevLogIndex + 1} on; empty for a heartbeat
     * @param leaderCommit the leader's commit index
     * @param matchIndex the index up to which the receiver has acknowledged durable entries to this leader; a receiver that
     *     has lost them notices it by this, and halts
     * @param round the leader's latest confirmation round. The response echoes it. An echo of round {@code r} shows that its
     *     sender still followed this leader after round {@code r} had begun (thesis, section 6.4)
     */
    record AppendEntries(
            NodeId from,
            NodeId to,
            long term,
            long prevLogIndex,
            long prevLogTerm,
            List<LogEntry> entries,
            long leaderCommit,
            long matchIndex,
            long round)
            implements Message {
        public AppendEntries {
            entries = Entries.copyOf(entries);
        }
    }

    /**
     * Acknowledges entries that are durable at a follower.
     *
     * @param matchIndex up to this index, the follower's durable log equals the leader's
     * @param round the leader's latest confirmation round that the follower has seen
     * @param loyaltyMillis how long from now the follower will vote for no other candidate, unless the leader asked that
     *     candidate to campaign. The leader's lease relies on it (thesis, section 6.4.1)
     */
    record AppendEntriesAccepted(NodeId from, NodeId to, long term, long matchIndex, long round, long loyaltyMillis)
            implements Message {}

    /**
     * Refuses entries, because the follower's log does not contain the entry just before them, or because the sender's term
     * is old.
     *
     * @param prevLogIndex the refused {@code prevLogIndex}; the leader recognizes late refusals by it
     * @param conflictTerm the term of the follower's entry at {@code conflictIndex}; 0 if the log has no entry there
     * @param conflictIndex the largest index at which the follower's log may still equal the leader's, as far as the terms
     *     show. The leader steps back by whole terms, not by single entries (end of section 5.3)
     * @param round the leader's latest confirmation round that the follower has seen
     * @param loyaltyMillis as in {@link AppendEntriesAccepted}; 0 if the sender does not follow the receiver
     */
    record AppendEntriesRejected(
            NodeId from,
            NodeId to,
            long term,
            long prevLogIndex,
            long conflictTerm,
            long conflictIndex,
            long round,
            long loyaltyMillis)
            implements Message {}

    /** Asks a server whose log is complete to campaign at once (thesis, section 3.10). */
    record TimeoutNow(NodeId from, NodeId to, long term) implements Message {}

    /**
     * Sends a part of a snapshot to a server that lacks entries which the leader has compacted away (section 7).
     *
     * @param snapshot the snapshot to which this part belongs
     * @param offset the position of the data in the snapshot's bytes
     * @param data the part, owned by the message and never modified. It may be empty: this asks how much the receiver has
     *     stored
     * @param dataChecksum CRC32C of the data
     */
    record InstallSnapshot(
            NodeId from, NodeId to, long term, SnapshotDescription snapshot, long offset, byte[] data, int dataChecksum)
            implements Message {
        public InstallSnapshot {
            Objects.requireNonNull(snapshot, "snapshot");
            Objects.requireNonNull(data, "data");
            Invariant.check(
                    offset >= 0 && offset <= snapshot.sizeBytes() - data.length,
                    "a part lies within its snapshot: at %d of %d",
                    offset,
                    snapshot.sizeBytes());
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof InstallSnapshot that
                    && from.equals(that.from)
                    && to.equals(that.to)
                    && term == that.term
                    && snapshot.equals(that.snapshot)
                    && offset == that.offset
                    && dataChecksum == that.dataChecksum
                    && Arrays.equals(data, that.data);
        }

        @Override
        public int hashCode() {
            return Objects.hash(from, to, term, snapshot, offset, dataChecksum);
        }

        @Override
        public String toString() {
            return "InstallSnapshot[" + from + "->" + to + ", term=" + term + ", index="
                    + snapshot.metadata().index() + ", " + data.length + "B@" + offset + "/" + snapshot.sizeBytes()
                    + "]";
        }
    }

    /**
     * Tells the leader how much of a snapshot is stored. Once the snapshot is installed, or is not needed, the follower
     * responds with {@link AppendEntriesAccepted} instead.
     *
     * @param snapshotIndex the index of the snapshot
     * @param nextOffset the leader continues here: all bytes before it are stored, and are verified again after a restart
     */
    record InstallSnapshotResponse(NodeId from, NodeId to, long term, long snapshotIndex, long nextOffset)
            implements Message {}

    /**
     * Asks the leader for the index that a follower must have applied before it serves a linearizable read (thesis, section
     * 6.4).
     *
     * @param requestId never used twice, not even after a restart, so that a late answer cannot confirm another read
     */
    record ReadIndexRequest(NodeId from, NodeId to, long term, long requestId) implements Message {}

    /** The answer to {@link ReadIndexRequest}: the read may be served once {@code index} is applied. */
    record ReadIndexResponse(NodeId from, NodeId to, long term, long requestId, long index) implements Message {}

    /** Fails unless the message is for this server and comes from another one. */
    static void checkAddressedTo(NodeId self, Message message) {
        Objects.requireNonNull(message, "message");
        Invariant.check(message.to().equals(self), "a message reaches only the server that it is for");
        Invariant.check(!message.from().equals(self), "no server sends messages to itself");
    }
}
