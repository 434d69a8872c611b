package io.balsa.raft.internal.core;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;

/** The follower's side of log replication (section 5.3 of the paper, "AppendEntries RPC" of figure 2). */
final class Follower {
    private final ServerState server;
    /** The term of the leader that the other fields are about. */
    private long leaderTerm;
    /**
     * The leader of {@link #leaderTerm}. The server forgets its leader after an election timeout, but entries from that
     * leader may still become durable and must then be acknowledged.
     */
    private NodeId leader;
    /** Up to this index, this server's log is known to equal the leader's. */
    private long verifiedIndex;
    /** The leader's latest confirmation round that this server has seen. */
    private long round;

    /**
     * This is set when an acknowledgement must wait for the disk. It stays set until one covers {@link #verifiedIndex},
     * or the server follows the leader of a later term.
     */
    private boolean acknowledgementDue;

    /** Until this time, in {@link ServerState#listeningMillis}, the leader's next message may be merely delayed. */
    private long awaitedUntilMillis;

    Follower(ServerState server) {
        this.server = server;
    }

    void handle(Message.AppendEntries request) {
        RaftLog log = server.log;
        Invariant.check(
                request.matchIndex() <= log.persistedIndex(),
                "entries that were acknowledged as durable are still there: up to %d, the log has them up to %d;"
                        + " the data directory is an old copy, or its disk lost what it had synced: start this server with its"
                        + " latest directory, or replace it by one under a new id",
                request.matchIndex(),
                log.persistedIndex());
        follow(request.from());
        boolean needsResponse = !isOnlyCommitNotice(request);
        round = Math.max(round, request.round());
        if (!log.contains(request.prevLogIndex(), request.prevLogTerm())) {
            reject(request);
            return;
        }
        appendMissing(Entries.copyOf(request.entries()));
        verifiedIndex = Math.max(
                verifiedIndex, request.prevLogIndex() + request.entries().size());
        log.commitTo(Math.max(log.commitIndex(), Math.min(request.leaderCommit(), verifiedIndex)));
        log.release(Long.MAX_VALUE);
        if (!needsResponse) {
            return;
        }
        if (request.entries().isEmpty() || verifiedIndex <= log.persistedIndex()) {
            acknowledge();
        } else {
            acknowledgementDue = true;
        }
    }

    /** Whether a request brings nothing but a commit. A heartbeat begins a new round, so it always gets its response. */
    private boolean isOnlyCommitNotice(Message.AppendEntries request) {
        return request.entries().isEmpty()
                && request.round() == round
                && request.prevLogIndex() <= verifiedIndex
                && request.leaderCommit() > server.log.commitIndex();
    }

    /** Whether a server is the leader of this term, and slow frames can still explain its silence. */
    boolean awaitsMessageOf(NodeId peer) {
        return leaderTerm == server.term() && peer.equals(leader) && server.listeningMillis < awaitedUntilMillis;
    }

    /** Notes that a server asks for a later term. If it was the leader, it has stepped down. */
    void campaigns(NodeId candidate) {
        if (candidate.equals(leader)) {
            awaitedUntilMillis = 0;
        }
    }

    /** Acknowledges entries that have become durable. */
    void persisted() {
        if (acknowledgementDue && leaderTerm == server.term()) {
            acknowledge();
        }
    }

    /**
     * Takes a part of the leader's snapshot. If the snapshot's last entry is committed here, no snapshot is needed: the
     * leader's log has the same entries, and can continue from there.
     */
    void handle(Message.InstallSnapshot request) {
        follow(request.from());
        long index = request.snapshot().metadata().index();
        if (index <= server.log.commitIndex()) {
            verifiedIndex = Math.max(verifiedIndex, index);
            acknowledge();
        } else {
            server.outbox.store(request);
        }
    }

    /** Tells the leader how much of its snapshot is stored. */
    void stored(Input.SnapshotChunkStored stored) {
        if (stored.term() == server.term() && stored.term() == leaderTerm) {
            server.outbox.send(new Message.InstallSnapshotResponse(
                    server.self, leader, server.term(), stored.snapshotIndex(), stored.nextOffset()));
        }
    }

    /** Installs a complete snapshot. All its entries are committed, so the log of every later leader has them too. */
    void install(SnapshotMetadata metadata) {
        if (metadata.index() > server.log.commitIndex()) {
            boolean resetLog = server.log.install(metadata);
            verifiedIndex = Math.min(verifiedIndex, server.log.lastIndex());
            server.outbox.installed(new Ready.Installed(metadata, resetLog));
        }
        if (leaderTerm == server.term()) {
            verifiedIndex = Math.max(verifiedIndex, metadata.index());
            acknowledge();
        }
    }

    /**
     * Starts to follow the leader of this term. Agreement with an earlier leader's log proves nothing about this leader's
     * log.
     */
    private void follow(NodeId newLeader) {
        awaitedUntilMillis = server.listeningMillis + RaftCore.MAX_FRAME_DELAY_MILLIS;
        if (leaderTerm == server.term()) {
            return;
        }
        leaderTerm = server.term();
        leader = newLeader;
        verifiedIndex = 0;
        round = 0;
        acknowledgementDue = false;
    }

    /**
     * Appends the entries that the log lacks. If the log already has an entry, that entry and all after it stay: the request
     * may be old, and the log longer by now. Only an entry with another term invalidates the entries after it (section 5.3).
     */
    private void appendMissing(Entries entries) {
        RaftLog log = server.log;
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            if (!log.contains(entry.index(), entry.term())) {
                log.append(entries.slice(i, entries.size()));
                return;
            }
        }
    }

    private void acknowledge() {
        long matchIndex = Math.min(verifiedIndex, server.log.persistedIndex());
        acknowledgementDue = matchIndex < verifiedIndex;
        server.outbox.send(new Message.AppendEntriesAccepted(
                server.self, leader, server.term(), matchIndex, round, server.options.electionTimeoutMillis()));
    }

    private void reject(Message.AppendEntries request) {
        RaftLog log = server.log;
        Invariant.check(
                request.prevLogIndex() > log.commitIndex(),
                "the leader's log has all committed entries (section 5.4.3), unlike at %d, committed up to %d",
                request.prevLogIndex(),
                log.commitIndex());
        long conflictIndex =
                log.largestIndexWithTermAtMost(request.prevLogIndex(), request.prevLogTerm(), log.commitIndex());
        server.outbox.send(new Message.AppendEntriesRejected(
                server.self,
                request.from(),
                server.term(),
                request.prevLogIndex(),
                log.termAt(conflictIndex),
                conflictIndex,
                round,
                server.options.electionTimeoutMillis()));
    }
}
