package io.balsa.raft.internal.node.driver;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.node.apply.Applier;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The entries that a leader proposes by itself: the time, and the addresses of members that have moved. Used by the driver only.
 *
 * <p>The time is written when a deadline of the state is due. While one is pending, a quiet leader also records the time periodically: followers count
 * the time since the last entry, but not while they are down or cut off. Without a deadline nothing is written.
 */
final class LeaderEntries {
    /** How often a leader asks whether members have moved. */
    private static final long ADDRESSES_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The least time between clock entries, if the state machine does not remove a deadline that has passed. */
    private static final long CLOCK_ENTRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long MIN_RECORD_MILLIS = 1_000;

    /** A sleeping group wakes up to record the time after this part of the time to its deadline, within the next two bounds. */
    private static final int SLEEPS_PER_DEADLINE = 10;

    /** Times the usual interval. A record keeps a group awake for most of such an interval. */
    private static final int MIN_SLEEP_FACTOR = 10;

    private static final long MAX_SLEEP_MILLIS = 60_000;

    private final RaftCore core;
    private final Applier applier;
    private final Transport transport;
    private final Clock clock;
    private final long recordMillis;
    private final boolean canSleep;
    private long clockEntryNanos;
    private long addressesNanos;
    private long lastIndex;
    private long recordIndex;
    private boolean hasWoken;

    /** By the replicated clock. */
    private long lastEntryMillis;

    LeaderEntries(RaftDriver.Parts parts, Duration electionTimeout) {
        // So a restart costs a deadline about as much as an election does.
        this.recordMillis = Math.max(MIN_RECORD_MILLIS, 2 * electionTimeout.toMillis());
        this.canSleep = parts.heartbeats().isPresent();
        this.core = parts.core();
        this.applier = parts.applier();
        this.transport = parts.transport();
        this.clock = parts.clock();
        this.clockEntryNanos = clock.nanoTime() - CLOCK_ENTRY_NANOS;
        this.addressesNanos = clock.nanoTime();
    }

    void proposeDue(long tickedNanos) {
        if (core.role() != Role.LEADER) {
            return;
        }
        noteLastEntry();
        long deadline = pendingDeadlineMillis();
        if (core.clockMillis() >= deadline) {
            proposeDeadline();
        } else if (core.clockMillis() >= nextRecordMillis(deadline)) {
            recordTime();
            recordIndex = core.lastIndex();
        }
        hasWoken = false;
        correctAddressesWhenDue(tickedNanos);
    }

    /** Until a leader needs a turn for a clock entry; {@link Long#MAX_VALUE} for never. */
    long millisUntilDue() {
        long deadline = pendingDeadlineMillis();
        return deadline == StateMachine.NO_DEADLINE
                ? Long.MAX_VALUE
                : Math.min(deadline, nextRecordMillis(deadline)) - core.clockMillis();
    }

    /** Notes the end of a sleep. Its cause may be a follower that has restarted, and needs the time. */
    void wokeUp() {
        hasWoken = true;
    }

    /** Writes the time to the log, if a deadline depends on it. */
    void recordTime() {
        if (core.role() == Role.LEADER && applier.nextDeadlineMillis() != StateMachine.NO_DEADLINE) {
            proposeClockEntry();
        }
    }

    /** Appends a no-op. Returns false if the core rejects it, as during a transfer. */
    boolean proposeNoOp() {
        long before = core.lastIndex();
        core.step(new Input.Propose(DriverRequests.NO_REQUEST, EntryType.NO_OP, List.of(new byte[0]), true));
        return core.lastIndex() > before;
    }

    /** A group that can sleep records rarely even while it is awake. On a busy host, the records of many groups would keep each other awake. */
    private long nextRecordMillis(long deadline) {
        if (deadline == StateMachine.NO_DEADLINE || !isAllApplied()) {
            return Long.MAX_VALUE;
        }
        if (!canSleep || hasWoken) {
            return lastEntryMillis + recordMillis;
        }
        long sleepMillis = Math.min(MAX_SLEEP_MILLIS, (deadline - lastEntryMillis) / SLEEPS_PER_DEADLINE);
        return lastEntryMillis + Math.max(sleepMillis, MIN_SLEEP_FACTOR * recordMillis);
    }

    /**
     * The state's next deadline, unless entries are in flight, which carry the time too. Without that rule, an idle log without a quorum would
     * grow. A mere record of the time delays no deadline.
     */
    private long pendingDeadlineMillis() {
        // The applied index is read first, so the deadline belongs to it or to a later one.
        return isAllApplied() || core.lastIndex() == recordIndex
                ? applier.nextDeadlineMillis()
                : StateMachine.NO_DEADLINE;
    }

    private boolean isAllApplied() {
        return applier.lastApplied() == core.lastIndex();
    }

    private void noteLastEntry() {
        if (lastIndex != core.lastIndex()) {
            lastIndex = core.lastIndex();
            lastEntryMillis = core.clockMillis();
        }
    }

    private void proposeClockEntry() {
        core.step(new Input.Propose(DriverRequests.NO_REQUEST, EntryType.CLOCK, new byte[0]));
        // Also if the core has rejected the entry, as during a transfer, since each rejection causes another turn.
        lastEntryMillis = core.clockMillis();
        lastIndex = core.lastIndex();
    }

    private void proposeDeadline() {
        long now = clock.nanoTime();
        if (now - clockEntryNanos >= CLOCK_ENTRY_NANOS) {
            clockEntryNanos = now;
            proposeClockEntry();
        }
    }

    /** Puts new addresses of members that have moved into the configuration, from which new members learn them. */
    private void correctAddressesWhenDue(long tickedNanos) {
        if (tickedNanos - addressesNanos < ADDRESSES_NANOS) {
            return;
        }
        addressesNanos = tickedNanos;
        Map<NodeId, String> moved = transport.movedMembers();
        if (!moved.isEmpty()) {
            core.step(new Input.MembersMoved(moved));
        }
    }
}
