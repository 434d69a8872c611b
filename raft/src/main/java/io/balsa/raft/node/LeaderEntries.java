package io.balsa.raft.node;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StateMachine;
import io.balsa.raft.port.Transport;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The entries that a leader proposes by itself: the time, and the addresses of members that have moved. Used by the driver only. */
final class LeaderEntries {
    /** How often a leader asks whether members have moved. */
    private static final long ADDRESSES_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The least time between clock entries, if the state machine does not remove a deadline that has passed. */
    private static final long CLOCK_ENTRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final RaftCore core;
    private final Applier applier;
    private final Transport transport;
    private final Clock clock;
    private long clockEntryNanos;
    private long addressesNanos;

    LeaderEntries(RaftDriver.Parts parts) {
        this.core = parts.core();
        this.applier = parts.applier();
        this.transport = parts.transport();
        this.clock = parts.clock();
        this.clockEntryNanos = clock.nanoTime() - CLOCK_ENTRY_NANOS;
        this.addressesNanos = clock.nanoTime();
    }

    void proposeDue(long tickedNanos) {
        proposeClockEntryWhenDue();
        correctAddressesWhenDue(tickedNanos);
    }

    /** Until the next deadline of the state machine needs an entry; {@link Long#MAX_VALUE} if none does. */
    long millisUntilDue() {
        // The applied index is read first, so the deadline belongs to it or to a later one.
        boolean appliedAll = applier.lastApplied() == core.lastIndex();
        long deadline = applier.nextDeadlineMillis();
        return appliedAll && deadline != StateMachine.NO_DEADLINE ? deadline - core.clockMillis() : Long.MAX_VALUE;
    }

    /**
     * Proposes an entry that only carries the time, when a deadline of the state machine is due. Other entries that are in flight carry the
     * time too. Without this rule, an idle log without a quorum would grow.
     */
    private void proposeClockEntryWhenDue() {
        if (core.role() != Role.LEADER
                || applier.lastApplied() != core.lastIndex()
                || core.clockMillis() < applier.nextDeadlineMillis()) {
            return;
        }
        long now = clock.nanoTime();
        if (now - clockEntryNanos >= CLOCK_ENTRY_NANOS) {
            clockEntryNanos = now;
            core.step(new Input.Propose(DriverRequests.NO_REQUEST, EntryType.CLOCK, new byte[0]));
        }
    }

    /** Puts new addresses of members that have moved into the configuration, from which new members learn them. */
    private void correctAddressesWhenDue(long tickedNanos) {
        if (core.role() != Role.LEADER || tickedNanos - addressesNanos < ADDRESSES_NANOS) {
            return;
        }
        addressesNanos = tickedNanos;
        Map<NodeId, String> moved = transport.movedMembers();
        if (!moved.isEmpty()) {
            core.step(new Input.MembersMoved(moved));
        }
    }
}
