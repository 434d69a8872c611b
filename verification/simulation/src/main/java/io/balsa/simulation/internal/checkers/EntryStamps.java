package io.balsa.simulation.internal.checkers;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.internal.world.World;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The {@code Ledger}'s check that no TTL expires early by real time. Any command may start a TTL, and any later entry
 * may expire it. So the stamps of the two must not differ by more than the time from the command's arrival to the
 * entry's appearance, on the fastest clock.
 */
public final class EntryStamps {
    /** Each of the two stamps is rounded to a millisecond. */
    private static final double GRAIN_MILLIS = 2;

    private final World world;
    private final double fastestPace;
    private final Map<ByteBuffer, Double> arrivedMillis = new HashMap<>();
    private final Map<Position, Double> appearedMillis = new HashMap<>();

    /** The committed command whose stamp is furthest behind its arrival, and by how much. */
    private long laggingIndex;

    private double lagMillis = Double.NEGATIVE_INFINITY;

    /** @param drift see {@code FaultPlan.drift} */
    public EntryStamps(World world, double drift) {
        this.world = world;
        this.fastestPace = 1 + drift;
    }

    /** Of equal commands, the first counts. */
    public void arrived(byte[] command) {
        arrivedMillis.putIfAbsent(ByteBuffer.wrap(command), nowMillis());
    }

    /** Called when an entry is first written or sent. */
    public void appeared(LogEntry entry) {
        appearedMillis.put(Position.of(entry), nowMillis());
    }

    public void committed(LogEntry entry) {
        double appeared = appearedMillis.getOrDefault(Position.of(entry), nowMillis());
        double earlyMillis = lagMillis - (appeared - entry.timeMillis());
        if (earlyMillis > GRAIN_MILLIS) {
            throw world.fail(
                    "ttl-early",
                    String.format(
                            Locale.ROOT,
                            "entry %d would expire a TTL of entry %d by %.1f ms too early",
                            entry.index(),
                            laggingIndex,
                            earlyMillis));
        }
        Double arrived = entry.type() == EntryType.COMMAND ? arrivedMillis.get(ByteBuffer.wrap(entry.payload())) : null;
        if (arrived != null && arrived - entry.timeMillis() > lagMillis) {
            lagMillis = arrived - entry.timeMillis();
            laggingIndex = entry.index();
        }
    }

    private double nowMillis() {
        return world.nowNanos() * fastestPace / 1e6;
    }
}
