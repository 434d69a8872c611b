package io.balsa.raft.internal.core;

import io.balsa.raft.core.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Linearizable reads that wait until a majority confirms that this server still led after they arrived (thesis, section 6.4,
 * "read index").
 *
 * <p>A read waits for a confirmation round that began after it arrived. So an echo that was already on its way cannot
 * confirm it. All reads that arrive before the next round share it, and {@link ReadPipeline} decides when it begins.
 */
final class ReadIndexQueue {
    private static final long NO_ROUND = Long.MAX_VALUE;

    private final ServerState server;
    /** Oldest first. The newest ones may not belong to a round yet. */
    private final Deque<WaitingRead> waiting = new ArrayDeque<>();

    private final ReadPipeline pipeline;

    /** Exactly this many reads have no round yet, and they are the last ones in {@link #waiting}. */
    private int withoutRound;

    private boolean hasConfirmed;

    ReadIndexQueue(ServerState server) {
        this.server = server;
        pipeline = new ReadPipeline(server);
    }

    /** Adds a read of this server's clients. Refuses it if too many are waiting. */
    void add(long requestId) {
        if (isFull()) {
            server.outbox.refused(requestId, Ready.Refusal.Reason.BUSY);
        } else {
            add(new WaitingRead(requestId, null));
        }
    }

    /**
     * Adds a read of a follower's clients. Drops it if too many are waiting; the follower then asks again.
     *
     * <p>The follower sent the request in this term, after its reads began. For those reads, and no others, it is as good as
     * an echo. Number 25 in DIVERGENCES.md has the proof.
     */
    void add(Message.ReadIndexRequest request, Replication replication) {
        boolean isQuorum = Quorum.isFormedBy(server.configuration(), server.self, request.from());
        if (isQuorum && replication.hasCommittedInTerm()) {
            replication.announceCommit(request.from());
            respond(request.from(), request.requestId(), server.log.commitIndex());
        } else if (!isFull()) {
            add(new WaitingRead(request.requestId(), request.from()));
        }
    }

    private boolean isFull() {
        return waiting.size() >= server.options.maxPendingReads();
    }

    private void add(WaitingRead read) {
        waiting.addLast(read);
        withoutRound++;
    }

    boolean wantsRound(Replication replication) {
        return millisUntilRound(replication) <= 0;
    }

    /**
     * When a round should begin. A new leader does not know which entries are committed until it has committed one of its
     * own term (section 8). Reads wait until then.
     */
    long millisUntilRound(Replication replication) {
        return withoutRound > 0 && replication.hasCommittedInTerm() ? pipeline.millisUntilNextRound() : Long.MAX_VALUE;
    }

    /**
     * Starts a round for all reads that do not belong to one yet. They must see at least the entries that are committed now.
     */
    void startRound(Replication replication) {
        long lastRound = replication.startRound();
        pipeline.began(lastRound);
        for (WaitingRead read : waiting) {
            if (read.round == NO_ROUND) {
                read.round = lastRound;
                read.index = server.log.commitIndex();
            }
        }
        withoutRound = 0;
        confirm(replication); // The only voter of a group confirms its own round.
        hasConfirmed = false;
    }

    /** Confirms the reads whose round a majority has echoed. */
    void confirm(Replication replication) {
        long confirmedRound = replication.confirmedRound();
        pipeline.confirmed(confirmedRound);
        while (!waiting.isEmpty() && waiting.peekFirst().round <= confirmedRound) {
            WaitingRead read = waiting.removeFirst();
            if (read.follower == null) {
                hasConfirmed = true;
                server.outbox.confirmed(read.requestId, read.index);
            } else {
                respond(read.follower, read.requestId, read.index);
            }
        }
    }

    private void respond(NodeId follower, long requestId, long index) {
        server.outbox.send(new Message.ReadIndexResponse(server.self, follower, server.term(), requestId, index));
    }

    /** Whether reads of this server's clients were confirmed by a majority's echoes since the last call. */
    boolean takeConfirmed() {
        boolean taken = hasConfirmed;
        hasConfirmed = false;
        return taken;
    }

    /** Refuses all waiting reads, because this server is no longer the leader. Followers ask the next leader. */
    void refuseAll() {
        for (WaitingRead read : waiting) {
            if (read.follower == null) {
                server.outbox.refused(read.requestId, Ready.Refusal.Reason.NOT_LEADER);
            }
        }
        waiting.clear();
        withoutRound = 0;
        pipeline.clear();
        hasConfirmed = false;
    }

    private static final class WaitingRead {
        private final long requestId;
        /** The follower that asked; null for a read of this server's own clients. */
        private final NodeId follower;

        /** This is assigned once, to a round that began after the read arrived. Until then no echo can reach it. */
        private long round = NO_ROUND;

        /**
         * This is the commit index at the start of the round, when the leader had already committed an entry of its
         * term. If the round is confirmed, it covers every write that completed before the read arrived.
         */
        private long index;

        WaitingRead(long requestId, NodeId follower) {
            this.requestId = requestId;
            this.follower = follower;
        }
    }
}
