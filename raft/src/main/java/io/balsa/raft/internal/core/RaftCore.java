package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * One server of a Raft group, as a state machine without input or output. The driver passes in events as {@link Input}s and
 * takes the resulting work out as a {@link Ready}. The same inputs always give the same outputs.
 *
 * <p>It follows the rules for servers in figure 2 of the paper (Ongaro, Ousterhout: In Search of an Understandable Consensus
 * Algorithm, extended version). From Ongaro's thesis it adds pre-vote, check-quorum and the read index.
 *
 * <p>Not thread-safe: only one thread at a time may use it. After an {@link InvariantViolation} the server must halt and
 * never use this object again.
 */
public final class RaftCore {
    /**
     * Signs of life count for this long after a server's last message; see {@link #signOfLife}. That lets 1 MiB cross
     * a link of 35 KB/s. A leader that gets no message through blocks a majority with good links for no longer.
     */
    public static final long MAX_FRAME_DELAY_MILLIS = 30_000;

    /** After a leader fails, the other servers have usually elected the next one within this many election timeouts. */
    private static final int MAX_TIMEOUTS_TO_ELECT = 2;

    /** A client that has its response usually sends the next command within this time. */
    static final long MIN_NOTICE_DELAY_MILLIS = 2;

    private final ServerState server;
    private final Election election;
    private final Follower follower;
    private final ReplicatedClock clock;
    private final ReadIndexQueue reads;
    private final FollowerReads followerReads;
    /** The state that only a leader has; null in every other role. */
    private Replication replication;

    private MembershipChanger membership;
    private LeadershipTransfer transfer;
    /** Whether this server takes no part in its group. See {@link Input.Bar}. */
    private boolean barred;

    private long minCatchUpIndex;

    /**
     * Whether the last tick found that the other servers were silent for too long, and left the decision to the next tick.
     */
    private boolean isSilenceNoted;

    /**
     * A server that starts for the first time, or again.
     *
     * @param options the settings
     * @param hardState the state that the server saved last
     * @param snapshot its latest snapshot; the log has no gap after it
     * @param log the durable entries of the log, for those that are no longer in memory
     */
    public RaftCore(CoreOptions options, HardState hardState, Optional<SnapshotMetadata> snapshot, LogReader log) {
        this(options, hardState, snapshot, log, options.electionTimeoutMillis());
    }

    /**
     * A server that starts again, perhaps with another election timeout.
     *
     * @param promisedMillis the longest election timeout that this server has had and that a leader's lease may still rely
     *     on; at least the present one
     */
    public RaftCore(
            CoreOptions options,
            HardState hardState,
            Optional<SnapshotMetadata> snapshot,
            LogReader log,
            long promisedMillis) {
        server = new ServerState(options, hardState, snapshot, log);
        election = new Election(server, promisedMillis);
        follower = new Follower(server);
        clock = new ReplicatedClock(server);
        reads = new ReadIndexQueue(server);
        followerReads = new FollowerReads(server, new SplittableRandom(~options.seed()).nextLong());
    }

    public Role role() {
        return server.role();
    }

    public long term() {
        return server.term();
    }

    /** The leader of the current term, if this server knows it. */
    public Optional<NodeId> leader() {
        return server.leader();
    }

    public long commitIndex() {
        return server.log.commitIndex();
    }

    /** The index of the last entry of the log, durable or not. */
    public long lastIndex() {
        return server.log.lastIndex();
    }

    /** The index of the last entry that this server has on its disk. */
    public long persistedIndex() {
        return server.log.persistedIndex();
    }

    /** The members of the group: the latest configuration in this server's log, committed or not (section 6). */
    public Configuration configuration() {
        return server.configuration();
    }

    /**
     * The configuration for the transport, which rejects removed servers. It is {@link #configuration()}, but the previous
     * one while a removal is not known to be committed. Until then the removed server may be the only one that can win an
     * election (thesis, section 4.2.2), or another leader may have dropped the removal and promoted it.
     */
    public Configuration transportConfiguration() {
        RaftLog log = server.log;
        boolean isRemoving = log.configurationIndex() > log.commitIndex()
                && log.configuration().removed().size()
                        > log.configurationBefore().removed().size();
        return isRemoving ? log.configurationBefore() : log.configuration();
    }

    /** Whether this server was removed from the group and knows that the removal is committed. */
    public boolean isRemoved() {
        return server.configuration().removed().contains(server.self)
                && server.log.configurationIndex() <= server.log.commitIndex();
    }

    /** The index of the last entry that the latest snapshot covers; 0 without a snapshot. */
    public long snapshotIndex() {
        return server.log.snapshotIndex();
    }

    /** The index of the first entry that the log still holds. */
    public long firstIndex() {
        return server.log.firstIndex();
    }

    /** The size of the entries that are in memory or wait for the state machine, in bytes. An entry that is both counts twice. */
    public long heldBytes() {
        return server.log.heldBytes();
    }

    /** Evicts up to three quarters of the entries in memory, as far as they are durable and given out to be applied. */
    public void trimCache() {
        server.log.trimCache();
    }

    /** Sets how long a leader waits for new entries, which carry the commit index for free, before it sends a heartbeat only to announce a commit. */
    public void delayCommitNotices(long millis) {
        server.noticeDelayMillis = Math.max(MIN_NOTICE_DELAY_MILLIS, millis);
    }

    /**
     * Tells a leader whether reads wait at a follower, such as watches. That follower gets each commit announced at once, unless {@link #delayCommitNotices} has
     * raised the delay. Has no effect in other roles, and lasts until the end of the term.
     */
    public void setAwaitsCommits(NodeId peer, boolean awaits) {
        if (server.isLeader()) {
            replication.setAwaitsCommits(peer, awaits);
        }
    }

    /** Sets whether a round of reads may begin while another is in flight, as it may by default. That saves time, and costs messages. */
    public void overlapReads(boolean overlaps) {
        server.overlapsReads = overlaps;
    }

    /**
     * Shifts the numbers of this run's requests for a read index. If all runs of a server have the same seed, each needs its
     * own offset, such as its start time in nanoseconds. Call it before the first read.
     */
    public void offsetReadRequests(long offset) {
        followerReads.offsetNumbers(offset);
    }

    /**
     * Varies the order in which voters campaign once their leader's connection has closed, so that the groups of a failed
     * host don't all elect the same successor.
     *
     * @param groupHash the same on all members of this group, and different between groups
     */
    public void spreadElections(long groupHash) {
        election.spreadBy(groupHash);
    }

    /** Lets a leader delete the entries below this index although a follower needs them after its snapshot. */
    public void limitCatchUp(long minIndex) {
        minCatchUpIndex = minIndex;
    }

    /** The leader's state of every other member, ordered by name. Empty in every other role. */
    public List<MemberProgress> progress() {
        return server.isLeader() ? replication.progress() : List.of();
    }

    /**
     * The replicated clock in milliseconds. A leader returns the time that it would stamp on an entry now, other servers the
     * last stamp in their log.
     */
    public long clockMillis() {
        return server.isLeader() ? clock.stampMillis() : server.log.lastTimeMillis();
    }

    /** Tells a follower that its leader, which sent no heartbeats, was alive until so many milliseconds ago. Only the replicated clock uses that. */
    public void leaderWasAlive(long millisAgo) {
        if (!server.isLeader()) {
            clock.leaderLivedUntil(server.nowMillis - Math.max(0, millisAgo));
        }
    }

    /**
     * Tells the core that another server runs, while slow frames delay the messages between the two. A follower then
     * keeps its leader, and a leader counts the follower for check-quorum. That only postpones elections and lengthens
     * promises, so it can't break safety. It echoes no round, and so extends no lease and confirms no read.
     */
    public void signOfLife(NodeId peer) {
        if (server.isLeader()) {
            replication.signOfLife(peer);
        } else if (!barred && follower.awaitsMessageOf(peer)) {
            hearLeader(peer);
        }
    }

    /**
     * How long, in milliseconds of ticks from now, linearizable reads need no confirmation by other servers. 0 without a
     * lease. The reader must have applied all committed entries.
     *
     * <p>If an event ends the lease early, this method already returns 0 before any message about that event is sent.
     */
    public long leaseMillis() {
        return server.isLeader() ? replication.leaseMillis() : 0;
    }

    /**
     * Whether this leader was paused long enough for another leader to be elected, and no majority has answered since.
     * Requests should wait for that answer: a command that a deposed leader accepts may be lost.
     */
    public boolean isInDoubt() {
        return server.isLeader() && replication.isInDoubt();
    }

    /** How many milliseconds of ticks may pass before a tick has an effect; at least 1. */
    public long millisUntilTimeout() {
        if (barred) {
            return Long.MAX_VALUE;
        }
        long millis = server.isLeader()
                ? Math.min(replication.millisUntilTimeout(), reads.millisUntilRound(replication))
                : Math.min(election.millisUntilTimeout(), followerReads.millisUntilTimeout());
        return Math.max(1, millis);
    }

    /** Whether {@link #ready()} would return any work. */
    public boolean hasReady() {
        return !server.outbox.isEmpty(server)
                || server.log.hasAppend()
                || server.log.hasCommitted()
                || (server.isLeader() && (replication.wasAnswered() || reads.wantsRound(replication)));
    }

    /** Returns all effects since the last call. The driver must carry them out. */
    public Ready ready() {
        if (server.isLeader()) {
            replication.sendEntries();
            // If a round has just confirmed reads, the next one waits: the clients that get these answers are about to
            // read again, and their reads can share that round.
            if (!reads.takeConfirmed() && reads.wantsRound(replication)) {
                reads.startRound(replication);
            }
        }
        return server.outbox.take(server);
    }

    /** Makes a server that has never taken part wait for a leader, as if it had started without members. */
    public void forgetInitialMembers() {
        Invariant.check(term() == 0 && lastIndex() == 0, "only a server without data forgets its members");
        server.log.forgetInitialMembers();
    }

    /** Tells a restarted server that it had applied this entry of its log, which is therefore committed. */
    public void recoverCommitIndex(long appliedIndex) {
        server.log.commitTo(Math.max(commitIndex(), appliedIndex));
    }

    /** Takes one step: processes one event. */
    public void step(Input input) {
        switch (input) {
            case Input.Tick tick -> tick(tick);
            case Input.Receive receive -> receive(receive.message());
            case Input.Propose propose -> propose(propose);
            case Input.ReadIndex readIndex -> readIndex(readIndex.requestId());
            case Input.LeaseRead leaseRead -> leaseRead(leaseRead.requestId());
            case Input.Persisted persisted -> persisted(persisted.appendSequence());
            case Input.Applied applied -> server.log.applied(applied.index());
            case Input.Unreachable unreachable -> {
                if (server.isLeader()) {
                    replication.unreachable(unreachable.peer());
                } else {
                    election.unreachable(unreachable.peer());
                }
            }
            case Input.Suspended _ -> {
                if (server.isLeader()) {
                    replication.suspended();
                }
            }
            case Input.ChangeMembership change -> changeMembership(change);
            case Input.MembersMoved moved -> {
                if (server.isLeader() && !transfer.isUnderWay()) {
                    membership.correctAddresses(moved.addresses());
                }
            }
            case Input.TransferLeadership request -> transferLeadership(request);
            case Input.Bar bar -> bar(bar.barred());
            case Input.SnapshotTaken taken -> {
                long below = server.isLeader()
                        ? replication.mayCompactBelow(taken.compactBelow(), taken.isEarly(), minCatchUpIndex)
                        : taken.compactBelow();
                server.log.snapshotTaken(taken.metadata(), below);
            }
            case Input.SnapshotChunkStored stored -> follower.stored(stored);
            case Input.SnapshotReceived received -> {
                if (!server.isLeader()) { // A leader has all committed entries, and so everything in the snapshot.
                    follower.install(received.metadata());
                }
            }
            case Input.SnapshotSendEnded ended -> {
                if (server.isLeader()) {
                    replication.snapshotSendEnded(ended.peer());
                }
            }
        }
    }

    private void bar(boolean nowBarred) {
        if (barred == nowBarred) {
            return;
        }
        barred = nowBarred;
        if (barred) {
            stepDown(false);
        }
        server.outbox.setMuted(barred);
        election.takesPart();
    }

    private void tick(Input.Tick tick) {
        server.pass(tick);
        if (barred) {
            return;
        }
        election.paused(tick.pausedMillis());
        if (mustEndSilence(tick)) {
            endSilence();
        } else if (server.isLeader()) {
            if (tick.pausedMillis() >= MAX_TIMEOUTS_TO_ELECT * server.options.electionTimeoutMillis()) {
                replication.doubt();
            }
            replication.tick();
            transfer.tick();
        } else {
            followerReads.askIfDue();
        }
    }

    /**
     * Whether the other servers have been silent for too long. After a pause of this server the next tick decides, because
     * messages that arrived during the pause are processed only after this tick.
     */
    private boolean mustEndSilence(Input.Tick tick) {
        boolean isTooLong = server.isLeader() ? replication.hasLostMajority() : election.isTimedOut();
        isSilenceNoted = isTooLong && tick.pausedMillis() > 0 && !isSilenceNoted;
        return isTooLong && !isSilenceNoted;
    }

    private void endSilence() {
        if (server.isLeader()) {
            // Check-quorum (thesis, section 6.2): a leader that hears from no majority steps down. Otherwise its
            // heartbeats could keep the other servers from electing a leader that works.
            stepDown(false);
        } else if (election.mayCampaign()) {
            followerReads.refuseAll();
            election.startPreVote();
            onVotesCounted();
        } else {
            followerReads.refuseAll();
            election.forgetLeader();
        }
    }

    private void propose(Input.Propose request) {
        List<byte[]> payloads = request.payloads();
        long firstIndex = server.log.lastIndex() + 1;
        int accepted = 0;
        while (accepted < payloads.size() && mayAppend(request)) {
            replication.append(request.type(), payloads.get(accepted));
            accepted++;
        }
        if (accepted > 0) {
            server.outbox.accepted(request.firstRequestId(), server.term(), firstIndex, accepted);
        }
        for (int refused = accepted; refused < payloads.size(); refused++) {
            server.outbox.refused(
                    request.firstRequestId() + refused,
                    server.isLeader() ? Ready.Refusal.Reason.BUSY : Ready.Refusal.Reason.NOT_LEADER);
        }
    }

    private boolean mayAppend(Input.Propose request) {
        long limit = server.options.maxUncommittedBytes();
        return server.isLeader()
                && !transfer.isUnderWay()
                && replication.uncommittedBytes() < (request.isUpkeep() ? limit + limit / 8 : limit);
    }

    /**
     * Whether this is a leader that refuses ordinary proposals until more entries are committed. See {@link
     * Input.Propose#isUpkeep()}.
     */
    public boolean hasTooMuchUncommitted() {
        return server.isLeader() && replication.uncommittedBytes() >= server.options.maxUncommittedBytes();
    }

    private void readIndex(long requestId) {
        if (server.isLeader()) {
            reads.add(requestId);
        } else {
            followerReads.add(requestId);
        }
    }

    private void leaseRead(long requestId) {
        if (leaseMillis() > 0) {
            server.outbox.confirmed(requestId, server.log.commitIndex());
        } else {
            readIndex(requestId);
        }
    }

    private void changeMembership(Input.ChangeMembership request) {
        if (!server.isLeader()) {
            server.outbox.refused(request.requestId(), Ready.Refusal.Reason.NOT_LEADER);
        } else if (transfer.isUnderWay()) {
            server.outbox.refused(
                    request.requestId(), Ready.Refusal.Reason.NOT_YET, "the leadership is being transferred");
        } else {
            membership.start(request);
        }
    }

    private void transferLeadership(Input.TransferLeadership request) {
        if (server.isLeader()) {
            transfer.start(request);
        } else {
            server.outbox.refused(request.requestId(), Ready.Refusal.Reason.NOT_LEADER);
        }
    }

    /** Continues everything that may have waited for a follower's answer or for the leader's own disk. */
    private void onProgress() {
        reads.confirm(replication);
        transfer.goOn();
        if (membership.advance()) {
            // This leader is not a voter. It managed the group until an entry of its term and its latest configuration
            // were committed. Now a voter must lead (section 6).
            replication.mostUpToDateVoter().ifPresent(replication::handOver);
            stepDown(false);
        }
    }

    private void persisted(long appendSequence) {
        server.log.persisted(appendSequence);
        if (server.isLeader()) {
            replication.commit();
            onProgress();
        } else {
            follower.persisted();
        }
    }

    private void receive(Message message) {
        Message.checkAddressedTo(server.self, message);
        if (barred) {
            return;
        }
        if (message.term() > server.term()) {
            receiveOfLaterTerm(message);
        } else if (message.term() < server.term()) {
            receiveOfEarlierTerm(message);
        } else {
            receiveOfThisTerm(message);
        }
    }

    /** "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to follower" (figure 2). */
    private void receiveOfLaterTerm(Message message) {
        if (message instanceof Message.PreVote preVote) {
            follower.campaigns(preVote.from());
            election.answer(preVote); // The term of a pre-vote is only proposed: no server has entered it yet.
        } else if (message instanceof Message.PreVoteResponse response && response.granted()) {
            receivePreVoteGranted(response);
        } else if (message instanceof Message.RequestVote request
                && !request.leadershipTransfer()
                && election.believesLeaderAlive()) {
            // Even the term is ignored. Otherwise a removed server could depose leaders again and again (section 6).
            return;
        } else if (message instanceof Message.PreVoteResponse && server.role() != Role.PRE_CANDIDATE) {
            return; // A late refusal of a pre-vote that is over. It is no reason to depose a leader.
        } else {
            becomeFollower(message.term());
            receiveOfThisTerm(message);
        }
    }

    /**
     * "Reply false if term < currentTerm" (figure 2). The term in the reply brings the sender up to date. Responses of an
     * earlier term answer requests that no longer matter, so they are dropped.
     */
    private void receiveOfEarlierTerm(Message message) {
        if (message instanceof Message.AppendEntries request) {
            server.outbox.send(new Message.AppendEntriesRejected(
                    server.self, request.from(), server.term(), request.prevLogIndex(), 0, 0, 0, 0));
        } else if (message instanceof Message.InstallSnapshot request) {
            server.outbox.send(
                    new Message.AppendEntriesRejected(server.self, request.from(), server.term(), 0, 0, 0, 0, 0));
        } else if (message instanceof Message.RequestVote request) {
            server.outbox.send(new Message.RequestVoteResponse(server.self, request.from(), server.term(), false));
        } else if (message instanceof Message.PreVote preVote) {
            election.answer(preVote);
        }
    }

    private void receiveOfThisTerm(Message message) {
        switch (message) {
            case Message.AppendEntries request -> receiveAppendEntries(request);
            case Message.AppendEntriesAccepted response -> {
                if (server.isLeader()) {
                    replication.handle(response);
                    onProgress();
                }
            }
            case Message.AppendEntriesRejected response -> {
                if (server.isLeader()) {
                    replication.handle(response);
                    onProgress();
                }
            }
            case Message.RequestVote request -> election.answer(request);
            case Message.RequestVoteResponse response -> {
                if (election.awaitsVotes()) {
                    election.count(response);
                    onVotesCounted();
                }
            }
            case Message.PreVote preVote -> election.answer(preVote);
            case Message.PreVoteResponse response -> {
                if (server.role() == Role.PRE_CANDIDATE && !response.granted()) {
                    election.count(response);
                }
            }
            // Figure 2 of the paper does not have the following messages.
            case Message.InstallSnapshot request -> {
                hearLeader(request.from());
                follower.handle(request);
            }
            case Message.InstallSnapshotResponse response -> {
                if (server.isLeader()) {
                    replication.handle(response);
                    onProgress();
                }
            }
            case Message.TimeoutNow request -> {
                if (server.role() == Role.FOLLOWER
                        && election.mayCampaign()
                        && server.leader().equals(Optional.of(request.from()))) {
                    followerReads.refuseAll();
                    election.startElection(true);
                    onVotesCounted();
                }
            }
            case Message.ReadIndexRequest request -> {
                if (server.isLeader()) {
                    reads.add(request, replication);
                }
            }
            case Message.ReadIndexResponse response -> {
                if (server.role() == Role.FOLLOWER) {
                    followerReads.handle(response);
                }
            }
        }
    }

    private void receivePreVoteGranted(Message.PreVoteResponse response) {
        if (server.role() == Role.PRE_CANDIDATE && response.term() == server.term() + 1) {
            election.count(response);
            onVotesCounted();
        }
    }

    private void receiveAppendEntries(Message.AppendEntries request) {
        hearLeader(request.from());
        follower.handle(request);
        clock.heardLeader();
    }

    private void hearLeader(NodeId leader) {
        Invariant.check(!server.isLeader(), "at most one leader is elected in a term (election safety)");
        Invariant.check(
                server.leader().isEmpty() || server.leader().get().equals(leader),
                "all entries of a term come from its one leader (election safety)");
        server.become(Role.FOLLOWER, Optional.of(leader));
        election.heardLeader();
    }

    private void onVotesCounted() {
        if (election.hasWonPreVote()) {
            election.startElection(false);
        }
        if (election.hasWon()) {
            becomeLeader();
        }
    }

    private void becomeLeader() {
        server.become(Role.LEADER, Optional.of(server.self));
        clock.start();
        replication = new Replication(server, clock);
        membership = new MembershipChanger(server, replication);
        transfer = new LeadershipTransfer(server, replication);
        replication.append(EntryType.NO_OP, new byte[0]);
    }

    private void becomeFollower(long term) {
        server.enterTerm(term);
        election.leaveTurns();
        stepDown(true);
    }

    /**
     * Becomes a follower that does not know a leader yet.
     *
     * @param superseded whether this server has seen a later term
     */
    private void stepDown(boolean superseded) {
        if (server.isLeader()) {
            clock.stop();
            reads.refuseAll();
            transfer.leadershipEnded(superseded);
            membership.leadershipEnded();
            replication = null;
            membership = null;
            transfer = null;
            election.restartTimeout();
        } else {
            followerReads.refuseAll();
        }
        server.become(Role.FOLLOWER, Optional.empty());
    }
}
