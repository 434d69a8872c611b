package io.balsa.statemachine.internal.state.counters;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.statemachine.internal.proto.AddToCounter;
import io.balsa.statemachine.internal.proto.CounterKind;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SnapshotCounter;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.CounterKey;
import io.balsa.statemachine.internal.state.tables.HeapSize;
import io.balsa.statemachine.internal.state.tables.ParkedReads;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.tables.StateTable;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * Stores whole numbers by name.
 *
 * <p>A counter of 0 is not stored, so finished latches and reset counters take no memory. It needs no history: updates
 * compare only values, and each change has the index of its log entry, which is larger than every earlier one.
 */
public final class CounterTable {
    /** The heap of a counter without its name. */
    private static final int COUNTER_HEAP_BYTES = 104;

    private final StateMachineLimits limits;
    private final Checks checks;
    private final ReplicatedClock clock;
    private final ParkedReads parkedReads;
    private final StateTable<CounterKey, Counter> counters = StateTable.sorted();

    /** The heap of all names. */
    private long nameHeapBytes;

    /** The number of counters that prepared parts of transactions over several groups will add. */
    private int reserved;

    public CounterTable(StateMachineLimits limits, ReplicatedClock clock, ParkedReads parkedReads) {
        this.limits = limits;
        this.checks = new Checks(limits);
        this.clock = clock;
        this.parkedReads = parkedReads;
    }

    public Result update(UpdateCounter command) throws Refused {
        CounterKey key = checked(command.getKind(), command.getName());
        long before = find(key).value();
        OptionalLong after = after(before, command);
        if (after.isEmpty()) {
            return Results.counterKept(before);
        }
        checkRoom(before, after.getAsLong(), 1);
        return write(key, before, after.getAsLong());
    }

    /** Executes an update that {@link #canUpdate} has accepted, with all others of its transaction. */
    public Result updateChecked(UpdateCounter command) throws Refused {
        CounterKey key = checked(command.getKind(), command.getName());
        long before = find(key).value();
        return write(key, before, after(before, command).orElseThrow());
    }

    /**
     * Whether a transaction can update a counter. Changes nothing, and refuses what would exceed a limit.
     *
     * @param earlier how many counters the transaction updates before this one
     */
    public boolean canUpdate(UpdateCounter command, int earlier) throws Refused {
        long before = find(checked(command.getKind(), command.getName())).value();
        OptionalLong after = after(before, command);
        if (after.isPresent()) {
            checkRoom(before, after.getAsLong(), earlier + 1);
        }
        return after.isPresent();
    }

    /** The new value; empty if the counter keeps the one before. */
    private static OptionalLong after(long before, UpdateCounter command) throws Refused {
        return switch (command.getChangeCase()) {
            case ADD -> sum(before, command.getAdd());
            case SET -> OptionalLong.of(command.getSet());
            case COMPARE_AND_SET ->
                before == command.getCompareAndSet().getExpected()
                        ? OptionalLong.of(command.getCompareAndSet().getNewValue())
                        : OptionalLong.empty();
            case CHANGE_NOT_SET -> throw Refused.invalid("an update of a counter without a change");
        };
    }

    /** Keeps room for later commands, or gives it back. */
    public void reserve(int more) {
        reserved += more;
    }

    /** The result that {@link #update} would have, without an effect. */
    public Result preview(UpdateCounter command) throws Refused {
        long before = find(checked(command.getKind(), command.getName())).value();
        OptionalLong after = after(before, command);
        return after.isEmpty() ? Results.counterKept(before) : Results.counterChanged(before, after.getAsLong());
    }

    /** Checks the counter that a command or query names. */
    public CounterKey checked(CounterKind kind, String name) throws Refused {
        if (kind == CounterKind.UNRECOGNIZED) {
            throw Refused.invalid("the kind of the counter is unknown");
        }
        checks.name("the counter's name", name);
        return new CounterKey(kind, name);
    }

    private static OptionalLong sum(long before, AddToCounter change) throws Refused {
        long delta = change.getDelta();
        long sum = before + delta;
        boolean tooSmall = delta < 0 && sum > before;
        boolean tooLarge = delta > 0 && sum < before;
        if (change.getHasFloor() && (tooSmall || (!tooLarge && sum < change.getFloor()))) {
            return OptionalLong.empty();
        }
        if (tooSmall || tooLarge) {
            throw Refused.outOfRange(before, delta);
        }
        return OptionalLong.of(sum);
    }

    /** @param added how many counters may be new with this one */
    private void checkRoom(long before, long after, int added) throws Refused {
        if (before == 0 && after != 0 && counters.size() + reserved + added > limits.of(StateLimit.COUNTERS)) {
            throw Refused.needsDeletion("there are " + limits.of(StateLimit.COUNTERS) + " counters");
        }
    }

    private Result write(CounterKey key, long before, long after) {
        if (after == 0) {
            if (counters.remove(key) != null) {
                nameHeapBytes -= HeapSize.of(key.name());
            }
        } else if (after != before) {
            put(key, new Counter(after, clock.index()));
        }
        if (after < before) {
            parkedReads.wakeCounter(key, after, before);
        }
        return Results.counterChanged(before, after);
    }

    /** Adds a counter from a snapshot. */
    public void restore(CounterKey key, Counter counter) {
        Invariant.check(key.kind() != CounterKind.UNRECOGNIZED, "the kind of a counter is known");
        Invariant.check(counter.value() != 0, "a counter of 0 has no state");
        Invariant.check(put(key, counter) == null, "a counter is there once");
    }

    /** @return the counter before, or null */
    private Counter put(CounterKey key, Counter counter) {
        Counter before = counters.put(key, counter);
        if (before == null) {
            nameHeapBytes += HeapSize.of(key.name());
        }
        return before;
    }

    /** The counter of this key, also if it is 0. */
    public Counter find(CounterKey key) {
        return Objects.requireNonNullElse(counters.get(key), Counter.ZERO);
    }

    /** All counters that are not 0, by kind and name; a view. */
    Iterable<Map.Entry<CounterKey, Counter>> all() {
        return counters.entries();
    }

    /** Fixes the current counters for a snapshot. */
    public SnapshotSection cut() {
        return counters.cut((key, counter) -> List.of(recordOf(key, counter)));
    }

    private static SnapshotRecord recordOf(CounterKey key, Counter counter) {
        return SnapshotRecord.newBuilder()
                .setCounter(SnapshotCounter.newBuilder()
                        .setKind(key.kind())
                        .setName(key.name())
                        .setValue(counter.value())
                        .setChangedIndex(counter.changedIndex()))
                .build();
    }

    public int size() {
        return counters.size();
    }

    public long heapBytes() {
        return (long) counters.size() * COUNTER_HEAP_BYTES + nameHeapBytes;
    }
}
