package io.balsa.raft.internal.storage.backup;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.core.SnapshotMetadata;
import java.security.SecureRandom;
import java.time.Instant;

/** The first index and term of a restored or recovered cluster. */
public final class GenerationStart {
    /** Numbers below this one are exact in programs that keep them as doubles. */
    private static final long LIMIT = 1L << 53;

    /** More entries than a former cluster can have written after this state was saved. */
    private static final long GAP = 1_000_000_000_000L;

    /** The microseconds from 1970 to 2025, when no cluster could begin with a former state. An earlier clock is wrong. */
    private static final long EARLIEST = 1_735_689_600_000_000L;

    private GenerationStart() {}

    /**
     * Where the log of the new cluster begins. Index and term are the microseconds since 1970, for no log grows by an entry in each
     * microsecond. So they are beyond all indexes and terms of the former cluster, and of others that began with the same state.
     *
     * <p>If the clock is wrong, or behind the former cluster, they are beyond its last entry by a large random number. A machine that begins
     * in 1970 at each start would otherwise give out the same indexes twice.
     *
     * @param last the last entry of the former cluster that is in its state
     * @param members of the new cluster
     * @param nowMicros the microseconds since 1970 by the clock of this machine
     * @param random any number, a new one for each cluster
     */
    public static SnapshotMetadata after(SnapshotMetadata last, Configuration members, long nowMicros, long random) {
        long former = Math.max(last.index(), last.term());
        boolean isUsable = nowMicros > Math.max(former, EARLIEST) && nowMicros < LIMIT;
        long first = isUsable ? nowMicros : former + GAP + Math.floorMod(random, GAP);
        return new SnapshotMetadata(first, first, last.timeMillis(), members);
    }

    /** By the clock of this machine. */
    public static SnapshotMetadata after(SnapshotMetadata last, Configuration members) {
        Instant now = Instant.now();
        long nowMicros = now.getEpochSecond() * 1_000_000 + now.getNano() / 1_000;
        return after(last, members, nowMicros, new SecureRandom().nextLong());
    }
}
