package io.balsa.raft.node;

/**
 * When a node takes a snapshot, and how much of the log before it stays for slow followers. A log in memory is
 * compacted earlier if it is much larger than the state. Immutable.
 *
 * <p>A limit that has its {@linkplain #DEFAULT default} value adapts to the state. Any other value applies exactly.
 *
 * <ul>
 *   <li>The default {@code maxLogBytes} and {@code maxLogEntries} cause no snapshot before the new entries are as large as the last one.
 *       So snapshots write about one byte per byte of log, whatever the size of the state.
 *   <li>The default {@code keptEntries} keeps fewer entries if they are large: at most half of the bytes between two snapshots.
 *   <li>Groups of one host that have all three defaults also share a limit, at which they take snapshots earlier and keep less.
 * </ul>
 *
 * @param maxLogBytes a snapshot is taken when this many bytes of entries were applied since the last one
 * @param maxLogEntries a snapshot is taken when this many entries were applied since the last one
 * @param keptEntries how many entries before a snapshot stay in the log; a follower that is less far behind needs no snapshot
 */
public record CompactionPolicy(long maxLogBytes, long maxLogEntries, long keptEntries) {
    /** 64 MiB or 1,000,000 entries; 10,000 entries stay. Each of these adapts to the state. */
    public static final CompactionPolicy DEFAULT = new CompactionPolicy(64L << 20, 1_000_000, 10_000);

    public CompactionPolicy {
        if (maxLogBytes < 1 || maxLogEntries < 1) {
            throw new IllegalArgumentException("a snapshot is taken after at least 1 byte and 1 entry, not after "
                    + maxLogBytes + " bytes or " + maxLogEntries + " entries");
        }
        if (keptEntries < 0) {
            throw new IllegalArgumentException("keptEntries must not be negative: " + keptEntries);
        }
    }
}
