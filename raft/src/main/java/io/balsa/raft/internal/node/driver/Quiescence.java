package io.balsa.raft.internal.node.driver;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Decides when the driver of an idle group ignores the core's timers, and relies on {@link HostHeartbeats} instead. Every turn ends the sleep.
 *
 * <p>The core sees a sleep as a pause of its process, which it must survive at any time: a leader's lease runs out,
 * and a follower keeps its promise for longer. So a wrong decision here can delay an election, but can't break safety. Used by the driver
 * only, unless a method says otherwise.
 */
final class Quiescence {
    /** A replica falls asleep only if it has heard its partners within this part of the election timeout. */
    private static final int RECENT = 5;

    private final NodeId self;
    private final RaftCore core;
    private final DriverTime time;
    private final HostHeartbeats.Replica replica;
    private final long timeoutMillis;
    /** Whether the health of the members needs no more watching. */
    private final BooleanSupplier isAtRest;

    /** When each absent follower was last heard. The core does not count its silence during a sleep. */
    private final Map<NodeId, Long> absentSinceNanos = new ConcurrentHashMap<>();

    private long activeNanos;
    private long lastIndex = -1;
    private long leaderHeardNanos;
    private boolean isAsleep;

    Quiescence(
            NodeId self,
            RaftCore core,
            DriverTime time,
            HostHeartbeats.Replica replica,
            Duration electionTimeout,
            Signal driver,
            BooleanSupplier isAtRest) {
        this.isAtRest = isAtRest;
        this.self = self;
        this.core = core;
        this.time = time;
        this.replica = replica;
        this.timeoutMillis = electionTimeout.toMillis();
        replica.begin(driver, electionTimeout.toNanos());
    }

    /** Notes work for the driver. From any thread. */
    void disturb() {
        replica.disturb();
    }

    /** Notes a message that waits for the driver. From any thread. */
    void arrived(Message message) {
        boolean isHeartbeat = message instanceof Message.AppendEntriesAccepted
                || (message instanceof Message.AppendEntries append
                        && append.entries().isEmpty());
        if (!isHeartbeat) {
            disturb();
        }
    }

    /**
     * Whether the driver should get a sign of life of a peer's host. That host vouches for a sleeping replica anyway.
     * And while its own heartbeats arrive in time, those of a leader there would too: that replica has failed, however
     * busy the link is. From any thread.
     */
    boolean needsSignOfLife(NodeId peer, boolean isLeader) {
        return !replica.isAsleep() && (isLeader || replica.isOverdue(peer));
    }

    /** Notes a message that the core has processed. */
    void stepped(Message message) {
        if (message instanceof Message.AppendEntries && message.term() == core.term()) {
            leaderHeardNanos = time.awakeNanos();
        }
        if (!absentSinceNanos.isEmpty()) {
            absentSinceNanos.keySet().removeIf(id -> id.equals(message.from()) || core.role() != Role.LEADER);
        }
    }

    boolean isAsleep() {
        return isAsleep;
    }

    /** Called before each tick. Returns whether the driver has slept. */
    boolean wake() {
        if (!isAsleep) {
            return false;
        }
        isAsleep = false;
        time.slept(replica.silentNanos());
        return true;
    }

    /** Lets a follower's replicated clock count the part of a sleep for which the leader's host has vouched. Called after the tick. */
    void countSleep() {
        core.leaderWasAlive(millis(replica.silentNanos()));
    }

    /**
     * Whether the driver may sleep until it is signalled. Called at the end of a turn that has left no work.
     *
     * @param hasRequests whether requests of clients are in flight
     */
    boolean sleeps(boolean hasRequests) {
        if (replica.takeDisturbed() || hasRequests || core.lastIndex() != lastIndex) {
            lastIndex = core.lastIndex();
            activeNanos = time.tickedNanos();
        }
        boolean isIdle = millis(time.tickedNanos() - activeNanos) >= timeoutMillis
                && core.commitIndex() == lastIndex
                && core.persistedIndex() == lastIndex
                && !core.configuration().isJoint()
                && !core.isInDoubt()
                && isAtRest.getAsBoolean();
        if (isIdle && core.role() == Role.LEADER) {
            isAsleep = claimAsLeader();
        } else if (isIdle && core.leader().isPresent() && isRecent(millis(time.awakeNanos() - leaderHeardNanos))) {
            isAsleep =
                    replica.claim(core.term(), lastIndex, List.of(core.leader().get()), List.of(), true);
        } else {
            withdraw();
        }
        return isAsleep;
    }

    /** A host that is down does not keep a group awake, as long as a majority is left. */
    private boolean claimAsLeader() {
        Configuration members = core.configuration();
        List<NodeId> present = new ArrayList<>();
        List<NodeId> absent = new ArrayList<>();
        int voters = members.isVoter(self) ? 1 : 0;
        boolean areInStep = true;
        for (MemberProgress follower : core.progress()) {
            if (follower.silentMillis() >= timeoutMillis && replica.isAbsent(follower.id())) {
                absent.add(follower.id());
                absentSinceNanos.putIfAbsent(
                        follower.id(), time.tickedNanos() - TimeUnit.MILLISECONDS.toNanos(follower.silentMillis()));
            } else {
                present.add(follower.id());
                voters += follower.voter() ? 1 : 0;
                areInStep &= follower.matchIndex() == lastIndex && isRecent(follower.silentMillis());
            }
        }
        boolean maySleep = areInStep && 2 * voters > members.voters().size();
        return replica.claim(core.term(), lastIndex, present, absent, maySleep);
    }

    /** Wakes the partners. Also called when the node stops. */
    void withdraw() {
        isAsleep = false;
        replica.withdraw();
    }

    /** Adds the time of sleeps to the silence of absent followers. From any thread. */
    List<MemberProgress> withWholeSilence(List<MemberProgress> followers, long nowNanos) {
        return absentSinceNanos.isEmpty()
                ? followers
                : followers.stream()
                        .map(follower -> withWholeSilence(follower, nowNanos))
                        .toList();
    }

    private MemberProgress withWholeSilence(MemberProgress follower, long nowNanos) {
        Long since = absentSinceNanos.get(follower.id());
        return since == null
                ? follower
                : new MemberProgress(
                        follower.id(),
                        follower.voter(),
                        follower.matchIndex(),
                        follower.caughtUp(),
                        follower.mode(),
                        millis(nowNanos - since),
                        follower.roundTripMillis(),
                        follower.slow());
    }

    private boolean isRecent(long silentMillis) {
        return silentMillis * RECENT < timeoutMillis;
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
