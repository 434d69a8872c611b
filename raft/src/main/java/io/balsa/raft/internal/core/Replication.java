package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The leader's side of log replication (section 5.3 of the paper). It sends entries and heartbeats, learns from the
 * responses how far each follower's log agrees, and commits entries (section 5.4.2). Each leader creates a new {@code
 * Replication} for its term.
 */
final class Replication {
    /** No follower can make its leader send heartbeats faster than this, also if it reports no election timeout. */
    private static final long MIN_SHORTENED_HEARTBEAT_MILLIS = 200;

    /**
     * The bytes in flight to one follower are limited to this many full messages. That keeps a network busy. More would fill
     * the memory while a follower catches up, and would delay heartbeats while the leader reads the entries.
     */
    private static final long MAX_INFLIGHT_FULL_MESSAGES = 8;

    /** A follower that stores nothing for this many election timeouts has stalled, unless slow frames explain it. */
    private static final long MAX_STALLED_TIMEOUTS = 10;

    private final ServerState server;
    private final ReplicatedClock clock;
    /** All other members. Removed servers stay until they have been sent the entry that removes them, and its commit. */
    private final SortedMap<NodeId, Progress> followers = new TreeMap<>();

    private final LeaderLease lease;
    private final long firstIndexOfTerm;
    private boolean hasRemovedServers;
    private long heartbeatSentMillis;
    private long roundBeganMillis;

    /** This counts exactly the uncommitted entries of this term, and none that the leader has inherited. */
    private long uncommittedBytes;

    private long appendedBytes;

    /**
     * The round only grows within a term, and no message carries a round before it has begun. Reads and the lease rely
     * on that to know that an echo is recent (thesis, section 6.4).
     */
    private long round;

    /** The confirmation round that ends this leader's doubt; 0 if it has no doubt. See {@link #isInDoubt()}. */
    private long doubtedRound;

    /** Whether a follower has answered since entries were last sent, so that it may receive more. */
    private boolean answered;

    Replication(ServerState server, ReplicatedClock clock) {
        this.server = server;
        this.clock = clock;
        firstIndexOfTerm = server.log.lastIndex() + 1;
        roundBeganMillis = server.nowMillis;
        heartbeatSentMillis = server.nowMillis;
        lease = new LeaderLease(server.options);
        meetNewMembers();
    }

    private void meetNewMembers() {
        for (NodeId member : server.configuration().members()) {
            if (!member.equals(server.self) && !followers.containsKey(member)) {
                Inflights inflights = new Inflights(
                        server.options.maxInflightMessages(),
                        MAX_INFLIGHT_FULL_MESSAGES * server.options.maxMessageBytes());
                followers.put(
                        member,
                        new Progress(
                                server.log.lastIndex() + 1,
                                inflights,
                                server.options.maxGatheringMillis(),
                                server.listeningMillis));
            }
        }
    }

    /** Appends a configuration. It is in effect at once (section 6). */
    void appendConfiguration(Configuration configuration) {
        append(EntryType.CONFIGURATION, configuration.encode());
        meetNewMembers();
        // The entry must leave before it can be committed: after the commit, a removed server is sent nothing more.
        followers.values().forEach(progress -> progress.endGathering(server.nowMillis));
        hasRemovedServers = true;
    }

    /**
     * Stops sending to removed servers once their removal is committed. First they get the entry if they lack it, and a last
     * heartbeat that tells them of the commit. So they know of their removal and do not campaign.
     */
    void forgetRemovedServers() {
        if (hasRemovedServers) {
            hasRemovedServers = false;
            sendEntries();
            sendHeartbeats();
            followers.keySet().removeIf(id -> !server.configuration().isMember(id));
        }
    }

    /** The bytes of the entries that this leader has appended and not yet committed. */
    long uncommittedBytes() {
        return uncommittedBytes;
    }

    /** Appends an entry of this term. {@link #sendEntries()} sends it. */
    void append(EntryType type, byte[] payload) {
        LogEntry entry = new LogEntry(server.log.lastIndex() + 1, server.term(), type, clock.stampMillis(), payload);
        server.log.append(entry);
        uncommittedBytes += entry.sizeInBytes();
        appendedBytes += entry.sizeInBytes();
    }

    /**
     * Whether an entry of this leader's own term is committed. Only then does the leader know which entries are committed
     * (section 8).
     */
    boolean hasCommittedInTerm() {
        return server.log.commitIndex() >= firstIndexOfTerm;
    }

    /**
     * Sends each follower the entries that it lacks, as far as the limit of messages in flight allows. This is called once
     * after several inputs, not for each response, so that entries that were proposed together leave in one message.
     */
    void sendEntries() {
        answered = false;
        if (entriesReplaceHeartbeat()) {
            beginRound();
        }
        followers.forEach(this::sendEntries);
    }

    /**
     * Whether all followers are about to get entries, which can carry the next round. Their response waits for the disk, so a follower that has been silent for a
     * while gets a real heartbeat in good time. So do all about once per election timeout, which measures the network alone.
     */
    private boolean entriesReplaceHeartbeat() {
        long timeoutMillis = lease.shortestTimeoutMillis();
        if (roundBeganMillis == server.nowMillis || server.nowMillis - heartbeatSentMillis >= timeoutMillis) {
            return false;
        }
        long maxSilentMillis = timeoutMillis / 2 - server.options.heartbeatMillis();
        for (Progress progress : followers.values()) {
            if (progress.mode() != Progress.Mode.REPLICATE
                    || server.listeningMillis - progress.lastHeardMillis()
                            >= maxSilentMillis - progress.roundTripMillis()
                    || !canContinueAfter(progress.nextIndex() - 1)
                    || !hasEntriesFor(progress)) {
                return false;
            }
        }
        return !followers.isEmpty();
    }

    private boolean hasEntriesFor(Progress progress) {
        return progress.nextIndex() <= server.log.lastIndex()
                && progress.maySendEntries(server.log.bytesFrom(progress.nextIndex()), server.nowMillis);
    }

    /** Whether a follower has answered since entries were last sent, so that it may receive more. */
    boolean wasAnswered() {
        return answered;
    }

    private void sendEntries(NodeId peer, Progress progress) {
        if (!canContinueAfter(progress.nextIndex() - 1)) {
            sendSnapshot(peer, progress);
            return;
        }
        while (hasEntriesFor(progress)) {
            List<LogEntry> entries = server.log.entries(progress.nextIndex(), server.options.maxMessageBytes());
            send(peer, progress, entries);
            progress.sent(entries.get(entries.size() - 1).index(), Entries.sizeOf(entries), server.nowMillis);
        }
        // A busy host has raised the delay, since it can't afford a message per commit.
        if (progress.awaitsNotice(server.log.lastIndex())
                && server.noticeDelayMillis == RaftCore.MIN_NOTICE_DELAY_MILLIS) {
            send(peer, progress, List.of());
        }
    }

    /** Sends a follower its pending commit notice now, because a read is about to wait for it there. */
    void announceCommit(NodeId peer) {
        Progress progress = followers.get(peer);
        if (progress != null && progress.lacksNotice(server.log.lastIndex())) {
            send(peer, progress, List.of());
        }
    }

    /** See {@link RaftCore#setAwaitsCommits}. */
    void setAwaitsCommits(NodeId peer, boolean awaits) {
        Progress progress = followers.get(peer);
        if (progress != null) {
            progress.setAwaitsCommits(awaits);
            answered |= progress.awaitsNotice(server.log.lastIndex());
        }
    }

    /**
     * Starts to send a snapshot, because the entries that the follower lacks are compacted away. A silent follower gets none
     * yet: when it comes back, its log may be further than this leader knows.
     */
    private void sendSnapshot(NodeId peer, Progress progress) {
        if (!isSilent(progress) && progress.maySendSnapshot()) {
            progress.sendSnapshot(server.log.snapshotIndex());
            server.outbox.sendSnapshot(new Ready.Send(peer, server.term(), server.log.firstIndex() - 1));
        }
    }

    /** Notes that sending a snapshot has ended. If the follower has not installed it, it may need another one. */
    void snapshotSendEnded(NodeId peer) {
        Progress progress = followers.get(peer);
        if (progress != null && progress.mode() == Progress.Mode.SNAPSHOT) {
            progress.snapshotFailed();
        }
    }

    /**
     * The index below which the log may be deleted. Followers that are receiving a snapshot, or the entries after it, are
     * taken into account.
     *
     * @param sparesFollowers whether a follower that is slow for a moment should need no snapshot
     * @param minCatchUpIndex see {@link RaftCore#limitCatchUp}
     */
    long mayCompactBelow(long index, boolean sparesFollowers, long minCatchUpIndex) {
        long below = index;
        for (Progress progress : followers.values()) {
            if (progress.mode() == Progress.Mode.SNAPSHOT) {
                // Otherwise the follower would lack the entries after its snapshot when it has received it. It would
                // then need the next snapshot, again and again.
                below = Math.min(below, progress.snapshotIndex() + 1);
            } else if (progress.matchIndex() + 1 >= minCatchUpIndex && isGainingAfterSnapshot(progress)) {
                below = Math.min(below, progress.matchIndex() + 1);
            } else if (sparesFollowers && !isSilent(progress) && isCached(lastAgreed(progress))) {
                below = Math.min(below, lastAgreed(progress) + 1);
            }
        }
        return below;
    }

    /**
     * Whether a follower keeps the entries that were appended during its transfer. It may need several snapshot intervals
     * for them, and another transfer would leave it just as far behind. The log stays bounded, since the follower's lag may
     * grow only by a margin for bursts of writes.
     */
    private boolean isGainingAfterSnapshot(Progress progress) {
        return progress.isGainingAfterSnapshot(appendedBytes, server.options.maxUncommittedBytes())
                && canContinueAfter(progress.matchIndex())
                && !hasStalled(progress);
    }

    private boolean hasStalled(Progress progress) {
        long waitedMillis = server.listeningMillis - progress.advancedMillis();
        return waitedMillis / MAX_STALLED_TIMEOUTS >= server.options.electionTimeoutMillis()
                && (isSilent(progress) || !progress.isBehindSlowFrames());
    }

    /** Sends a heartbeat to every follower when one is due, and entries that have waited long enough for more. */
    void tick() {
        if (millisUntilHeartbeat() <= 0) {
            sendHeartbeats();
        }
        sendEntries();
    }

    /**
     * Asks the other servers whether they still follow this leader. Called after a pause in which they may have elected
     * another one.
     */
    void doubt() {
        // A round that is under way must go on. If each pause started a new one, a server with frequent pauses would
        // never get its answer.
        if (!isInDoubt()) {
            doubtedRound = startRound();
        }
    }

    /** Whether a majority has yet to confirm that this server still leads. */
    boolean isInDoubt() {
        if (doubtedRound > 0 && confirmedRound() >= doubtedRound) {
            doubtedRound = 0;
        }
        return doubtedRound > 0;
    }

    /**
     * Starts a new confirmation round. If a follower echoes it, this server was still the leader after the round had begun
     * (thesis, section 6.4).
     */
    long startRound() {
        sendHeartbeats();
        return round;
    }

    private void beginRound() {
        round++;
        lease.roundBegins(round, server.nowMillis);
        roundBeganMillis = server.nowMillis;
        lease.confirmed(confirmedRound()); // The only voter of a group confirms its own round.
    }

    private void sendHeartbeats() {
        beginRound();
        heartbeatSentMillis = server.nowMillis;
        followers.forEach((peer, progress) -> {
            progress.roundBegins(round, server.nowMillis);
            send(peer, progress, List.of());
        });
    }

    private void send(NodeId peer, Progress progress, List<LogEntry> entries) {
        // If the log has no entry to compare at this index, the heartbeat still shows which server leads.
        boolean comparable =
                progress.mode() != Progress.Mode.SNAPSHOT && server.log.knowsTermAt(progress.nextIndex() - 1);
        long prevLogIndex = comparable ? progress.nextIndex() - 1 : 0;
        server.outbox.send(new Message.AppendEntries(
                server.self,
                peer,
                server.term(),
                prevLogIndex,
                server.log.termAt(prevLogIndex),
                entries,
                server.log.commitIndex(),
                progress.matchIndex(),
                round));
        progress.toldCommit();
    }

    void handle(Message.AppendEntriesAccepted response) {
        Progress progress = followers.get(response.from());
        if (progress == null) {
            return;
        }
        Invariant.check(
                response.matchIndex() <= server.log.lastIndex(),
                "a follower acknowledges what was sent to it: %d, the leader's log ends at %d",
                response.matchIndex(),
                server.log.lastIndex());
        lease.promised(response.from(), response.loyaltyMillis());
        heard(progress, response.round());
        if (response.matchIndex() > progress.matchIndex()) {
            progress.advanced(server.listeningMillis);
        }
        progress.accepted(response.matchIndex());
        progress.measureCatchUp(server.log.lastIndex(), server.listeningMillis, server.options.electionTimeoutMillis());
        if (progress.mode() == Progress.Mode.SNAPSHOT && canContinueAfter(progress.matchIndex())) {
            progress.snapshotInstalled(appendedBytes);
            server.outbox.snapshotEnded(response.from());
        }
        progress.measureLag(server.log.commitIndex(), appendedBytes);
        commit();
        answered = true;
    }

    /** See {@link RaftCore#signOfLife}. */
    void signOfLife(NodeId peer) {
        Progress progress = followers.get(peer);
        if (progress != null) {
            progress.signOfLife(server.listeningMillis);
        }
    }

    private void heard(Progress progress, long echoedRound) {
        if (isSilent(progress)) {
            progress.lostHeartbeats();
        }
        progress.heard(echoedRound, server.listeningMillis, server.nowMillis);
        lease.confirmed(confirmedRound());
    }

    /**
     * Whether the log still has all entries after an index, and the term at that index. Then a follower whose log agrees up
     * to there needs no snapshot.
     */
    private boolean canContinueAfter(long index) {
        return index >= server.log.firstIndex() - 1 && server.log.knowsTermAt(index);
    }

    /** Passes on a response about a snapshot. Like any response, it shows that the follower is alive. */
    void handle(Message.InstallSnapshotResponse response) {
        Progress progress = followers.get(response.from());
        if (progress != null && progress.mode() == Progress.Mode.SNAPSHOT) {
            heard(progress, 0);
            server.outbox.answered(response);
        }
    }

    /**
     * Steps back after the follower refused entries. The follower has named the largest index at which its log may agree
     * with the leader's. The leader now skips all of its own entries whose term is later than the follower's term there (end
     * of section 5.3).
     *
     * <p>One lost message in a pipeline causes many late refusals. These change nothing and send nothing. If a probe is
     * lost, the leader sends it again after the next response to a heartbeat.
     */
    void handle(Message.AppendEntriesRejected response) {
        Progress progress = followers.get(response.from());
        if (progress == null) {
            return;
        }
        lease.promised(response.from(), response.loyaltyMillis());
        heard(progress, response.round());
        if (progress.isCurrentRejection(response.prevLogIndex())) {
            long agreed = server.log.largestIndexWithTermAtMost(
                    response.conflictIndex(), response.conflictTerm(), progress.matchIndex());
            progress.probeFrom(Math.min(agreed + 1, response.prevLogIndex()));
            answered = true;
        }
    }

    void unreachable(NodeId peer) {
        Progress progress = followers.get(peer);
        if (progress != null && progress.mode() == Progress.Mode.REPLICATE) {
            progress.probeFrom(progress.matchIndex() + 1);
        }
    }

    /**
     * Commits the entries that a majority stores durably. The leader counts itself only up to the index that is durable on
     * its own disk. It never commits an entry of an earlier term by counting, only together with a later entry of its own
     * term (section 5.4.2, figure 8).
     */
    void commit() {
        long index = reachedByMajority(server.log.persistedIndex(), Reached.MATCH_INDEX);
        if (index > server.log.commitIndex() && server.log.termAt(index) == server.term()) {
            for (long i = Math.max(server.log.commitIndex() + 1, firstIndexOfTerm); i <= index; i++) {
                uncommittedBytes -= server.log.sizeAt(i);
            }
            server.log.commitTo(index);
            followers.values().forEach(progress -> progress.committed(server.nowMillis));
            server.log.release(neededFrom());
        }
    }

    /**
     * The first entry that a later message may need. That is the last one that a follower has acknowledged, for its term: messages under way
     * may be lost, and are then sent again. Followers that lack more than memory holds do not count, since they are served from the disk.
     */
    private long neededFrom() {
        long index = Long.MAX_VALUE;
        for (Progress progress : followers.values()) {
            if (isCached(lastAgreed(progress))) {
                index = Math.min(index, lastAgreed(progress));
            }
        }
        return index;
    }

    /** The last entry that a follower has acknowledged, or for now that it is expected to have. */
    private static long lastAgreed(Progress progress) {
        return progress.matchIndex() > 0 ? progress.matchIndex() : progress.nextIndex() - 1;
    }

    /** Whether memory holds all entries after an index. */
    private boolean isCached(long index) {
        return index + 1 >= server.log.firstCachedIndex();
    }

    /** The latest confirmation round that a majority has echoed. */
    long confirmedRound() {
        return reachedByMajority(round, Reached.ECHOED_ROUND);
    }

    /** When a majority last followed this leader, in {@link ServerState#listeningMillis}. */
    private long majorityHeardMillis() {
        return reachedByMajority(server.listeningMillis, Reached.LAST_HEARD);
    }

    /** Whether a majority has been silent for an election timeout. The leader must then step down (thesis, section 6.2). */
    boolean hasLostMajority() {
        return server.listeningMillis - majorityHeardMillis() >= server.options.electionTimeoutMillis();
    }

    /**
     * How long until the next heartbeat is due. It is sent early if a follower would otherwise learn of a commit only from
     * it, which would leave its state stale.
     */
    private long millisUntilHeartbeat() {
        long next = roundBeganMillis + heartbeatMillis() - server.nowMillis;
        for (Progress progress : followers.values()) {
            next = Math.min(
                    next,
                    progress.millisUntilCommitIsTold(
                            server.log.lastIndex(), server.noticeDelayMillis, server.nowMillis));
        }
        return next;
    }

    /** While longer timeouts are rolled out, a follower with the old ones would lose its leader between two heartbeats. */
    private long heartbeatMillis() {
        return Math.min(
                server.options.heartbeatMillis(),
                Math.max(MIN_SHORTENED_HEARTBEAT_MILLIS, lease.shortestTimeoutMillis() / 2));
    }

    long millisUntilTimeout() {
        long next = millisUntilHeartbeat();
        for (Progress progress : followers.values()) {
            next = Math.min(next, progress.millisUntilGathered(server.log.lastIndex(), server.nowMillis));
        }
        return next;
    }

    /**
     * How long from now reads need no confirmation by other servers. A leader that is being removed has no lease: if only
     * one voter remains, that voter campaigns at once when it starts again.
     */
    long leaseMillis() {
        return hasCommittedInTerm() && server.isVoter() ? lease.remainingMillis(server.nowMillis) : 0;
    }

    /** Notes that the machine was suspended for a time that no tick counts. See {@link Input.Suspended}. */
    void suspended() {
        lease.suspended();
    }

    /** Whether another server has not answered for an election timeout. */
    boolean isSilent(NodeId id) {
        Progress progress = followers.get(id);
        return progress != null && isSilent(progress);
    }

    private boolean isSilent(Progress progress) {
        return server.listeningMillis - progress.lastHeardMillis() >= server.options.electionTimeoutMillis();
    }

    /** The voter with the most complete log among those that respond. */
    Optional<NodeId> mostUpToDateVoter() {
        NodeId best = null;
        for (Map.Entry<NodeId, Progress> follower : followers.entrySet()) {
            NodeId id = follower.getKey();
            Progress progress = follower.getValue();
            if (!isSilent(progress)
                    && server.configuration().voters().contains(id)
                    && (best == null || progress.matchIndex() > matchIndexOf(best))) {
                best = id;
            }
        }
        return Optional.ofNullable(best);
    }

    boolean hasWholeLog(NodeId peer) {
        return matchIndexOf(peer) == server.log.lastIndex();
    }

    long matchIndexOf(NodeId peer) {
        Progress progress = followers.get(peer);
        return progress == null ? 0 : progress.matchIndex();
    }

    /** Whether a learner follows so closely that it may become a voter (thesis, section 4.2.1). */
    boolean hasCaughtUp(NodeId peer) {
        Progress progress = followers.get(peer);
        return progress != null && progress.hasCaughtUp(server.listeningMillis, server.options.electionTimeoutMillis());
    }

    /**
     * Asks a voter to campaign at once (thesis, section 3.10). The other servers may then vote for it although they hear
     * this leader, so this leader's lease ends.
     */
    void handOver(NodeId successor) {
        lease.giveUp();
        server.outbox.send(new Message.TimeoutNow(server.self, successor, server.term()));
    }

    List<MemberProgress> progress() {
        List<MemberProgress> all = new ArrayList<>();
        followers.forEach((id, progress) -> all.add(new MemberProgress(
                id,
                server.configuration().isVoter(id),
                progress.matchIndex(),
                hasCaughtUp(id),
                progress.mode().name(),
                server.listeningMillis - progress.lastHeardMillis(),
                progress.roundTripMillis(),
                progress.roundTripMillis() > server.options.heartbeatMillis())));
        return all;
    }

    private long reachedByMajority(long self, Reached what) {
        return Quorum.reachedByMajority(server.configuration(), voter -> {
            if (voter.equals(server.self)) {
                return self;
            }
            Progress progress = followers.get(voter);
            return switch (what) {
                case MATCH_INDEX -> progress.matchIndex();
                case ECHOED_ROUND -> progress.echoedRound();
                case LAST_HEARD -> progress.lastHeardMillis();
            };
        });
    }

    private enum Reached {
        MATCH_INDEX,
        ECHOED_ROUND,
        LAST_HEARD
    }
}
