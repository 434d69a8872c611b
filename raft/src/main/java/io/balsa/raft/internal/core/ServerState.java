package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import java.util.Optional;

/**
 * The state that all parts of a core share: the server's state in figure 2 of the paper, the time, and the {@link Outbox}.
 */
final class ServerState {
    final CoreOptions options;
    final NodeId self;
    final RaftLog log;
    final Outbox outbox;

    /** Milliseconds of ticks since this core was created. Leases, promises and the replicated clock use this time. */
    long nowMillis;

    /**
     * The part of {@link #nowMillis} in which this server could receive messages. The silence of other servers is measured
     * in this time, so that a server does not mistake its own pause for their silence.
     */
    long listeningMillis;

    /** See {@link RaftCore#delayCommitNotices}. */
    long noticeDelayMillis = RaftCore.MIN_NOTICE_DELAY_MILLIS;

    /** See {@link RaftCore#overlapReads}. */
    boolean overlapsReads = true;

    /** The term never decreases, and no entry of the log has a later one. */
    private long term;

    /**
     * Once cast, the vote stays until the term ends. With the term, it must be durable before any message that relies
     * on it is sent (section 5.2).
     */
    private Optional<NodeId> votedFor;

    private Role role = Role.FOLLOWER;

    /**
     * This names the server itself exactly while it leads. Within a term, the leader may be forgotten, but is never
     * replaced by another.
     */
    private Optional<NodeId> leader = Optional.empty();

    ServerState(CoreOptions options, HardState hardState, Optional<SnapshotMetadata> snapshot, LogReader reader) {
        this.options = options;
        self = options.self();
        log = new RaftLog(reader, snapshot, options);
        outbox = new Outbox(log.configurationChanges());
        term = hardState.term();
        votedFor = hardState.votedFor();
        Invariant.check(
                log.lastTerm() <= term, "the log's last term %d is not beyond the server's %d", log.lastTerm(), term);
    }

    void pass(Input.Tick tick) {
        nowMillis += tick.millis();
        listeningMillis += tick.millis() - tick.pausedMillis();
    }

    long term() {
        return term;
    }

    Optional<NodeId> votedFor() {
        return votedFor;
    }

    Role role() {
        return role;
    }

    Optional<NodeId> leader() {
        return leader;
    }

    /** The members of the group: the latest configuration in the log, committed or not (section 6). */
    Configuration configuration() {
        return log.configuration();
    }

    /** Whether this server's vote counts. */
    boolean isVoter() {
        return configuration().isVoter(self);
    }

    boolean isLeader() {
        return role == Role.LEADER;
    }

    HardState hardState() {
        return new HardState(term, votedFor);
    }

    Ready.RoleChange roleChange() {
        return new Ready.RoleChange(role, term, leader);
    }

    /** Enters a later term, in which this server has not voted yet. */
    void enterTerm(long newTerm) {
        Invariant.check(newTerm > term, "term %d comes after %d", newTerm, term);
        term = newTerm;
        votedFor = Optional.empty();
        outbox.hardStateChanged();
        outbox.roleChanged();
    }

    /** Gives this server's only vote in this term to a candidate. */
    void voteFor(NodeId candidate) {
        Invariant.check(
                votedFor.isEmpty() || votedFor.get().equals(candidate),
                "a server has one vote in a term (section 5.2)");
        if (votedFor.isEmpty()) {
            votedFor = Optional.of(candidate);
            outbox.hardStateChanged();
        }
    }

    void become(Role newRole, Optional<NodeId> newLeader) {
        if (role != newRole || !leader.equals(newLeader)) {
            role = newRole;
            leader = newLeader;
            outbox.roleChanged();
        }
    }
}
