package io.balsa.statemachine.internal.state.time;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Invariant;
import java.util.function.LongSupplier;

/**
 * The log index and the time of the state.
 *
 * <p>The leader writes its time into each log entry, and this clock shows the time of the last entry. So sessions and locks
 * expire at the same entry on every server.
 */
public final class ReplicatedClock {
    private long index;
    private long millis;
    private long previousMillis;
    private LongSupplier idleMillis = () -> 0;

    public ReplicatedClock(long index, long millis) {
        this.index = index;
        this.millis = millis;
    }

    public void advanceTo(LogEntry entry) {
        Invariant.check(
                entry.index() == index + 1,
                "entry %d is applied right after its predecessor, not after %d",
                entry.index(),
                index);
        Invariant.check(
                entry.timeMillis() >= millis, "the stamp %d of an entry is not before %d", entry.timeMillis(), millis);
        index = entry.index();
        previousMillis = millis;
        millis = entry.timeMillis();
    }

    /** The index of the entry that is applied now or was applied last; 0 before the first. */
    public long index() {
        return index;
    }

    /** The time of this entry in milliseconds. */
    public long millis() {
        return millis;
    }

    /** The time of the entry before the one that is applied now. */
    public long previousMillis() {
        return previousMillis;
    }

    /**
     * Sets the time that queries add to that of the last entry.
     *
     * @param newIdleMillis the time since this server applied an entry
     */
    public void measureIdle(LongSupplier newIdleMillis) {
        idleMillis = newIdleMillis;
    }

    /** The time now, for answers that tell how long something lasts. It differs between servers, so the state never depends on it. */
    public long presentMillis() {
        return millis + idleMillis.getAsLong();
    }
}
