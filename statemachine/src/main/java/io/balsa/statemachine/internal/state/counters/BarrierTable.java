package io.balsa.statemachine.internal.state.counters;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.statemachine.internal.proto.ArriveAtBarrier;
import io.balsa.statemachine.internal.proto.BarrierLeft;
import io.balsa.statemachine.internal.proto.LeaveBarrier;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SnapshotArrival;
import io.balsa.statemachine.internal.proto.SnapshotBarrier;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.Arrival;
import io.balsa.statemachine.internal.state.sessions.Barrier;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.HeapSize;
import io.balsa.statemachine.internal.state.tables.ParkedReads;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.tables.StateTable;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.Collection;
import java.util.List;

/**
 * Stores the barriers, and opens one when enough parties wait.
 *
 * <p>Only an arrival opens a barrier, so one log entry opens at most one. The index of that entry is the generation. A party that
 * leaves, or whose session ends, no longer counts; the others wait until another party takes its place.
 */
public final class BarrierTable {
    /** The heap of a barrier without its name and its arrivals. */
    private static final int BARRIER_HEAP_BYTES = 250;

    private static final int ARRIVAL_HEAP_BYTES = 232;

    private final StateMachineLimits limits;
    private final Checks checks;
    private final ReplicatedClock clock;
    private final ParkedReads parkedReads;
    private final StateTable<String, Barrier> byName = StateTable.sorted();
    private int arrivalCount;

    /** The heap of all names. */
    private long nameHeapBytes;

    public BarrierTable(StateMachineLimits limits, ReplicatedClock clock, ParkedReads parkedReads) {
        this.limits = limits;
        this.checks = new Checks(limits);
        this.clock = clock;
        this.parkedReads = parkedReads;
    }

    public Result arrive(LiveSession session, ArriveAtBarrier command) throws Refused {
        checks.name("the barrier's name", command.getName());
        int parties = command.getParties();
        if (parties < 1 || parties > limits.of(StateLimit.BARRIER_PARTIES)) {
            throw Refused.invalid("parties is not from 1 to " + limits.of(StateLimit.BARRIER_PARTIES));
        }
        Barrier barrier = byName.get(command.getName());
        if (barrier != null && barrier.waitingCount() > 0 && barrier.parties() != parties) {
            throw Refused.invalid("the barrier waits for " + barrier.parties() + " parties, not " + parties + ", and "
                    + barrier.waitingCount() + " of them are there");
        }
        Arrival before = barrier == null ? null : barrier.find(session.id(), command.getHolder());
        if (before != null && !before.hasPassed()) {
            return Results.arrived(barrier.waitingCount());
        }
        if (before != null) {
            // A party that arrives again knows that it has passed. The new arrival takes the place of the old one, so
            // no
            // limit refuses it.
            remove(before);
        }
        return add(session, command);
    }

    private Result add(LiveSession session, ArriveAtBarrier command) throws Refused {
        Barrier barrier = byName.get(command.getName());
        if (arrivalCount >= limits.of(StateLimit.BARRIER_ARRIVALS)) {
            throw Refused.limit("there are " + limits.of(StateLimit.BARRIER_ARRIVALS) + " arrivals at barriers");
        }
        if (barrier == null) {
            if (byName.size() >= limits.of(StateLimit.BARRIERS)) {
                throw Refused.limit("there are " + limits.of(StateLimit.BARRIERS) + " barriers");
            }
            barrier = new Barrier(command.getName());
            add(barrier);
        }
        add(new Arrival(barrier, session, command.getHolder()), command.getParties());
        if (barrier.waitingCount() < command.getParties()) {
            return Results.arrived(barrier.waitingCount());
        }
        barrier.open(clock.index()).forEach(this::wake);
        return Results.passed(clock.index());
    }

    public Result leave(LiveSession session, LeaveBarrier command) throws Refused {
        checks.name("the barrier's name", command.getName());
        Barrier barrier = byName.get(command.getName());
        Arrival arrival = barrier == null ? null : barrier.find(session.id(), command.getHolder());
        if (arrival == null) {
            return Results.left(BarrierLeft.Kind.NOT_THERE, 0);
        }
        remove(arrival);
        return arrival.hasPassed()
                ? Results.left(BarrierLeft.Kind.PASSED, arrival.generation())
                : Results.left(BarrierLeft.Kind.LEFT, 0);
    }

    /** Removes up to so many arrivals of a session, and returns their number. */
    public long sessionEnded(LiveSession session, long maxCount) {
        long count = 0;
        for (; count < maxCount && !session.arrivals().isEmpty(); count++) {
            remove(session.arrivals().first());
        }
        return count;
    }

    private void add(Barrier barrier) {
        Invariant.check(byName.put(barrier.name(), barrier) == null, "a barrier's name is used once");
        nameHeapBytes += HeapSize.of(barrier.name());
    }

    private void add(Arrival arrival, int parties) {
        byName.beforeChange(arrival.barrier().name());
        arrival.barrier().add(arrival, parties);
        arrival.session().add(arrival);
        arrivalCount++;
    }

    private void remove(Arrival arrival) {
        Barrier barrier = arrival.barrier();
        byName.beforeChange(barrier.name());
        barrier.remove(arrival);
        arrival.session().remove(arrival);
        arrivalCount--;
        if (barrier.isEmpty()) {
            byName.remove(barrier.name(), barrier);
            nameHeapBytes -= HeapSize.of(barrier.name());
        }
        wake(arrival);
    }

    private void wake(Arrival arrival) {
        parkedReads.wake(new ParkedReads.BarrierTopic(
                arrival.barrier().name(), arrival.session().id(), arrival.holder()));
    }

    /** Adds a barrier with its arrivals from a snapshot. */
    public void restore(Barrier barrier, List<Arrival> arrivals, int parties) {
        add(barrier);
        arrivals.forEach(arrival -> add(arrival, parties));
        Invariant.check(!barrier.isEmpty(), "a barrier has an arrival");
        Invariant.check(
                barrier.waitingCount() == 0 ? parties == 0 : barrier.waitingCount() < parties,
                "a barrier with enough waiting parties is open");
    }

    /** The barrier of this name; null if it has no arrivals. */
    public Barrier find(String name) {
        return byName.get(name);
    }

    /** Fixes the current barriers for a snapshot. */
    public SnapshotSection cut() {
        return byName.cut((name, barrier) -> List.of(recordOf(barrier)));
    }

    private static SnapshotRecord recordOf(Barrier barrier) {
        SnapshotBarrier.Builder copy =
                SnapshotBarrier.newBuilder().setName(barrier.name()).setParties(barrier.parties());
        barrier.waiting().forEach(arrival -> copy.addWaiting(copyOf(arrival)));
        barrier.passed().forEach(arrival -> copy.addPassed(copyOf(arrival)));
        return SnapshotRecord.newBuilder().setBarrier(copy).build();
    }

    private static SnapshotArrival copyOf(Arrival arrival) {
        return SnapshotArrival.newBuilder()
                .setSession(arrival.session().id())
                .setHolder(arrival.holder())
                .setGeneration(arrival.generation())
                .build();
    }

    /** All barriers by name; a view. */
    Collection<Barrier> all() {
        return byName.values();
    }

    public int size() {
        return byName.size();
    }

    int arrivalCount() {
        return arrivalCount;
    }

    public long heapBytes() {
        return (long) byName.size() * BARRIER_HEAP_BYTES + nameHeapBytes + (long) arrivalCount * ARRIVAL_HEAP_BYTES;
    }
}
