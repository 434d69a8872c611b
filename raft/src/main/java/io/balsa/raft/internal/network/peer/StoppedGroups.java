package io.balsa.raft.internal.network.peer;

import io.balsa.raft.internal.core.RaftCore;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;

/**
 * The groups whose replicas in this process have lately halted or closed. A sign of life names them, since their peers
 * would otherwise take the silence for a delay behind slow frames. Thread-safe.
 *
 * <p>Names travel as hashes, to keep the signs small. After a collision, a live group only misses some signs.
 */
final class StoppedGroups {
    /** A replica's last message may be delayed this long, and signs count for as long again after its arrival. */
    private static final long RETENTION_NANOS = TimeUnit.MILLISECONDS.toNanos(2 * RaftCore.MAX_FRAME_DELAY_MILLIS);

    /** A sign crosses a slow link 20 times per second, so only the latest groups fit. */
    static final int MAX_GROUPS = 256;

    /** When each group has stopped, by its hash, the earliest first. */
    private final Map<Integer, Long> stoppedNanos = new LinkedHashMap<>();

    static int hashOf(String group) {
        CRC32 hash = new CRC32();
        hash.update(group.getBytes(StandardCharsets.UTF_8));
        return (int) hash.getValue();
    }

    synchronized void stopped(String group, long nowNanos) {
        stoppedNanos.put(hashOf(group), nowNanos);
        if (stoppedNanos.size() > MAX_GROUPS) {
            stoppedNanos.remove(stoppedNanos.keySet().iterator().next());
        }
    }

    synchronized void started(String group) {
        stoppedNanos.remove(hashOf(group));
    }

    synchronized List<Integer> hashes(long nowNanos) {
        stoppedNanos.values().removeIf(nanos -> nowNanos - nanos >= RETENTION_NANOS);
        return List.copyOf(stoppedNanos.keySet());
    }
}
