package io.balsa.raft.internal.core;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Leader election (section 5.2 of the paper) with pre-vote (thesis, section 9.6). It keeps the election timeout, counts the
 * votes that this server asked for, and decides which votes it grants.
 */
final class Election {
    /** Voters that campaign in turn do so at intervals of the election timeout divided by this number. */
    private static final int TURNS_PER_TIMEOUT = 20;

    /** The first turn waits this much longer than its own promise, since other voters may have heard the leader later. */
    private static final int FIRST_TURN_DELAY_PERCENT = 2;

    /**
     * A learner campaigns only after this many election timeouts without a leader. By then even a voter of the lowest
     * priority has campaigned, so an ordinary failover elects a voter.
     */
    private static final int LEARNER_DELAY_TIMEOUTS = 4;

    /** Saving a vote takes two syncs, and a disk that needs four election timeouts for one counts as hung. */
    private static final int MAX_EXTENSION_TIMEOUTS = 8;

    private final ServerState server;
    private final SplittableRandom random;

    /**
     * Each pre-vote starts a new count. It is kept apart from {@link #votes}, since a granted pre-vote binds no voter
     * and must never elect a leader.
     */
    private final Map<NodeId, Boolean> preVotes = new HashMap<>();

    /** Those of the current term, until this server follows or leads. */
    private final Map<NodeId, Boolean> votes = new HashMap<>();

    private long extendedMillis;
    private long timeoutStartedMillis;
    private long timeoutMillis;
    /** When this server last heard from a leader, in {@link ServerState#listeningMillis}. */
    private long leaderHeardMillis;

    /** This is never reset, not even in a new term, since the last leader's lease may still rely on this server. */
    private boolean leaderHeard;

    /**
     * Until this time the server keeps a promise that it may have given just before it stopped: to help no other candidate.
     * A leader's lease relies on it. A server that was never in a term has promised nothing.
     */
    private final long promisedUntilMillis;

    /** The same on all members of the group. See {@link RaftCore#spreadElections}. */
    private long groupHash;

    /** The last term in which the connection to the leader closed; -1 if it never did. */
    private long disconnectedTerm = -1;

    /** When it closed, in {@link ServerState#listeningMillis}. */
    private long disconnectedMillis;

    /** The voters in the order in which they campaign. It is empty while this server's timeout is random. */
    private List<NodeId> turns = List.of();

    /** While {@link #turns} is not empty, this is the time from this server's next pre-vote to the one after it. */
    private long retryMillis;

    /** @param promisedMillis how long this server may have promised its earlier leaders to help no other candidate */
    Election(ServerState server, long promisedMillis) {
        this.server = server;
        random = new SplittableRandom(server.options.seed());
        promisedUntilMillis = server.term() > 0 ? promisedMillis : 0;
        restartTimeout();
        if (server.configuration().allVoters().equals(List.of(server.self))) {
            timeoutMillis = 1; // The only voter has no leader to wait for.
        }
    }

    /** Starts a new election timeout. It is random, so that servers rarely campaign at the same time. */
    void restartTimeout() {
        timeoutStartedMillis = server.listeningMillis;
        extendedMillis = 0;
        turns = List.of();
        timeoutMillis = shortestTimeoutMillis() + random.nextLong(server.options.electionTimeoutMillis());
    }

    /** A candidate votes for itself, so it must wait until its promises to leaders have ended. */
    private long shortestTimeoutMillis() {
        return Math.max(server.options.electionTimeoutMillis(), promisedUntilMillis - timeoutStartedMillis)
                + priorityDelayMillis();
    }

    /** How much longer a server of lower priority waits, so that servers of higher priority campaign first. */
    private long priorityDelayMillis() {
        long base = server.options.electionTimeoutMillis();
        return base * (CoreOptions.HIGHEST_PRIORITY - server.options.electionPriority()) / CoreOptions.HIGHEST_PRIORITY;
    }

    /**
     * Starts the election timeout of a server that takes part in its group from now on. The founders of a new group have no
     * leader to wait for, so they campaign early, one after another.
     */
    void takesPart() {
        restartTimeout();
        int turn = server.configuration().allVoters().indexOf(server.self) + 1;
        if (server.term() == 0 && turn > 0) {
            long early = turn * server.options.electionTimeoutMillis() / TURNS_PER_TIMEOUT + priorityDelayMillis();
            timeoutMillis = Math.max(1, Math.min(timeoutMillis, early));
        }
    }

    /** Notes that the leader of the current term is alive. */
    void heardLeader() {
        leaderHeard = true;
        leaderHeardMillis = server.listeningMillis;
        restartTimeout();
        // The last messages of a dead leader may arrive after the report, since they use another connection.
        if (disconnectedTerm == server.term()
                && leaderHeardMillis - disconnectedMillis < server.options.electionTimeoutMillis()) {
            awaitTurn();
        }
    }

    void spreadBy(long hash) {
        groupHash = hash;
    }

    /**
     * Notes that the connection to a server has closed. If that is the leader, it is probably dead, and the voters
     * campaign in turn as soon as their promises allow. See number 38 in DIVERGENCES.md.
     */
    void unreachable(NodeId peer) {
        // After the promise some turns have passed, and their voters would all campaign at once.
        if (server.leader().equals(Optional.of(peer)) && believesLeaderAlive()) {
            disconnectedTerm = server.term();
            disconnectedMillis = server.listeningMillis;
            awaitTurn();
        }
    }

    /** Replaces the random part of a follower's timeout with its place in an order that all voters compute alike. */
    private void awaitTurn() {
        if (!server.isVoter()) {
            return;
        }
        List<NodeId> order = new ArrayList<>(server.configuration().allVoters());
        order.remove(server.leader().orElseThrow());
        long draw = new SplittableRandom(groupHash + server.term()).nextLong();
        Collections.rotate(order, Math.floorMod(draw, order.size()));
        turns = order;
        long base = server.options.electionTimeoutMillis();
        long turnMillis = Math.max(1, base / TURNS_PER_TIMEOUT);
        retryMillis = turns.size() * turnMillis;
        long delayMillis = base * FIRST_TURN_DELAY_PERCENT / 100 + turns.indexOf(server.self) * turnMillis;
        timeoutMillis = shortestTimeoutMillis() + delayMillis;
    }

    /** Returns to a random timeout, because another server is being elected. */
    void leaveTurns() {
        if (!turns.isEmpty()) {
            restartTimeout();
        }
    }

    /** A candidate is paused while it saves its vote, and allows the voters as long for theirs. See number 37 in DIVERGENCES.md. */
    void paused(long millis) {
        if (server.role() == Role.CANDIDATE) {
            extendedMillis =
                    Math.min(extendedMillis + millis, MAX_EXTENSION_TIMEOUTS * server.options.electionTimeoutMillis());
        }
    }

    boolean isTimedOut() {
        return millisUntilTimeout() <= 0;
    }

    long millisUntilTimeout() {
        return timeoutStartedMillis + timeoutMillis + extendedMillis - server.listeningMillis;
    }

    /**
     * Whether this server may campaign. A server that does not vote may have entries that no running voter has. It then
     * rejects each candidate that still counts it as a voter, and may be the only one that can win (thesis, section 4.2.2).
     * That is safe, because {@link #hasWon} counts only the votes of voters. See number 36 in DIVERGENCES.md.
     */
    boolean mayCampaign() {
        return server.isVoter() || isLeaving() || isLearnerOfLastResort();
    }

    /** Whether this server was a voter until an entry that may not be committed yet. */
    private boolean isLeaving() {
        return server.log.configurationIndex() > server.log.commitIndex()
                && server.log.configurationBefore().isVoter(server.self);
    }

    /** A learner whose whole log is committed is never needed: every majority has a voter with these entries. */
    private boolean isLearnerOfLastResort() {
        return server.configuration().isLearner(server.self)
                && server.log.lastIndex() > server.log.commitIndex()
                && server.listeningMillis - leaderHeardMillis
                        >= LEARNER_DELAY_TIMEOUTS * server.options.electionTimeoutMillis();
    }

    /**
     * Asks the other voters whether they would vote for this server (thesis, section 9.6). No server changes its term for
     * that, so a refused pre-vote does not disturb the group.
     */
    void startPreVote() {
        if (server.role() == Role.FOLLOWER) {
            votes.clear();
        }
        preVotes.clear();
        if (turns.isEmpty() || retryMillis >= server.options.electionTimeoutMillis()) {
            restartTimeout();
        } else {
            // A voter whose promise lasts a little longer rejects this attempt, and may be unable to win itself.
            timeoutStartedMillis = server.listeningMillis;
            timeoutMillis = retryMillis;
            retryMillis *= 2;
        }
        server.become(Role.PRE_CANDIDATE, Optional.empty());
        for (NodeId peer : otherVoters()) {
            server.outbox.send(new Message.PreVote(
                    server.self, peer, server.term() + 1, server.log.lastIndex(), server.log.lastTerm()));
        }
        preVotes.put(server.self, true);
    }

    /** Forgets a silent leader. For servers that may not campaign. */
    void forgetLeader() {
        restartTimeout();
        server.become(Role.FOLLOWER, Optional.empty());
    }

    private List<NodeId> otherVoters() {
        List<NodeId> others = new ArrayList<>(server.configuration().allVoters());
        others.remove(server.self);
        return others;
    }

    /**
     * Enters the next term, votes for itself and asks the other voters for their votes.
     *
     * @param leadershipTransfer whether the leader asked this server to campaign
     */
    void startElection(boolean leadershipTransfer) {
        votes.clear();
        restartTimeout();
        server.enterTerm(server.term() + 1);
        server.voteFor(server.self);
        server.become(Role.CANDIDATE, Optional.empty());
        for (NodeId peer : otherVoters()) {
            server.outbox.send(new Message.RequestVote(
                    server.self,
                    peer,
                    server.term(),
                    server.log.lastIndex(),
                    server.log.lastTerm(),
                    leadershipTransfer));
        }
        votes.put(server.self, true);
    }

    /** Whether votes of the current term count. A candidate that has timed out still takes them during its next pre-vote. */
    boolean awaitsVotes() {
        return server.role() == Role.CANDIDATE || (server.role() == Role.PRE_CANDIDATE && !votes.isEmpty());
    }

    void count(Message.RequestVoteResponse response) {
        count(votes, response.from(), response.granted());
    }

    void count(Message.PreVoteResponse response) {
        count(preVotes, response.from(), response.granted());
    }

    /** A granted vote stays granted, even if a rejection arrives after it: that may be a late response to an earlier request. */
    private void count(Map<NodeId, Boolean> tally, NodeId voter, boolean granted) {
        if (server.configuration().isVoter(voter)) {
            tally.merge(voter, granted, Boolean::logicalOr);
        }
    }

    boolean hasWon() {
        return awaitsVotes() && Quorum.verdict(server.configuration(), votes) == Quorum.Verdict.WON;
    }

    boolean hasWonPreVote() {
        return server.role() == Role.PRE_CANDIDATE
                && Quorum.verdict(server.configuration(), preVotes) == Quorum.Verdict.WON;
    }

    /**
     * Whether this server has heard from a leader so recently that it must not help to replace it (end of section 6 of the
     * paper; thesis, section 4.2.3). This protects the leader from a server that returns from a partition, and from one that
     * alone cannot hear the leader.
     */
    boolean believesLeaderAlive() {
        return server.isLeader()
                || server.listeningMillis < promisedUntilMillis
                || (leaderHeard && server.listeningMillis - leaderHeardMillis < server.options.electionTimeoutMillis());
    }

    /** Answers a pre-vote. Its term may be far ahead; this server changes nothing. */
    void answer(Message.PreVote request) {
        boolean granted = request.term() > server.term()
                && !believesLeaderAlive()
                && server.log.isUpToDate(request.lastLogIndex(), request.lastLogTerm());
        long term = granted ? request.term() : server.term();
        server.outbox.send(new Message.PreVoteResponse(server.self, request.from(), term, granted));
        if (granted && givesWayTo(request.from())) {
            leaveTurns();
            server.become(Role.FOLLOWER, server.leader());
        }
    }

    /**
     * Whether this server gives up its turn for a voter whose pre-vote it has granted. On a slow link or disk the turns
     * overlap, and would split the vote. Of two voters that have both asked, the earlier in the order continues.
     */
    private boolean givesWayTo(NodeId candidate) {
        return turns.contains(candidate)
                && (server.role() == Role.FOLLOWER || turns.indexOf(candidate) < turns.indexOf(server.self));
    }

    /**
     * Answers a request for a vote in the current term. A server may have entered this term although it still heard the last
     * leader. That leader's lease relies on this server even then, so the vote is refused.
     */
    void answer(Message.RequestVote request) {
        boolean mayVote = server.votedFor()
                .map(candidate -> candidate.equals(request.from()))
                .orElse(server.leader().isEmpty() && (request.leadershipTransfer() || !believesLeaderAlive()));
        boolean granted = mayVote && server.log.isUpToDate(request.lastLogIndex(), request.lastLogTerm());
        if (granted) {
            server.voteFor(request.from());
            restartTimeout();
        }
        server.outbox.send(new Message.RequestVoteResponse(server.self, request.from(), server.term(), granted));
    }
}
