package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.internal.storage.files.Damage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * What {@code StoppedNode.verifyLog} found in a log.
 *
 * @param directory of the log
 * @param segments in order
 * @param firstIndex the first entry that can be read
 * @param lastIndex the last entry that can be read; below the first if there is none
 * @param firstTerm of the first entry; 0 if there is none
 * @param lastTerm of the last entry
 * @param entries the number of entries that were read, including those that were replaced later
 * @param configurations the entries that change the members, by index
 * @param durable how far the log was synced, as text
 * @param notes usual traces of a crash, which the next start of the node repairs
 * @param damages all damage; empty if the log is intact
 */
public record LogReport(
        Path directory,
        List<Segment> segments,
        long firstIndex,
        long lastIndex,
        long firstTerm,
        long lastTerm,
        long entries,
        SortedMap<Long, Configuration> configurations,
        String durable,
        List<String> notes,
        List<Damage> damages) {
    /** This report with another note before the others. */
    public LogReport withNote(String note) {
        List<String> more = new ArrayList<>();
        more.add(note);
        more.addAll(notes);
        return new LogReport(
                directory,
                segments,
                firstIndex,
                lastIndex,
                firstTerm,
                lastTerm,
                entries,
                configurations,
                durable,
                List.copyOf(more),
                damages);
    }

    /**
     * A segment of the log.
     *
     * @param records the number of intact records
     * @param firstIndex the lowest index of its entries, 0 if it has none
     * @param lastIndex the highest index of its entries
     */
    public record Segment(Path file, long bytes, long records, long firstIndex, long lastIndex) {}
}
