package io.balsa.raft.internal.core;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;

/**
 * The configurations in a log. The latest is in effect, committed or not. When its entry is overwritten, the previous one is
 * in effect again (section 6 of the paper).
 */
final class ConfigurationHistory {
    /**
     * The history is ordered by index and never empty. Its first configuration is committed or the initial one, so a
     * truncation always leaves one in effect.
     */
    private final Deque<At> configurations = new ArrayDeque<>();

    private long changes;

    /** @param index the index of the entry or snapshot that holds the first configuration; 0 for the group's initial one */
    ConfigurationHistory(long index, Configuration first) {
        configurations.addLast(new At(index, first));
    }

    Configuration latest() {
        return configurations.peekLast().configuration;
    }

    /** The configuration before the latest one. If the earlier ones are forgotten, the latest itself. */
    Configuration beforeLatest() {
        Iterator<At> backwards = configurations.descendingIterator();
        At latest = backwards.next();
        return backwards.hasNext() ? backwards.next().configuration : latest.configuration;
    }

    /** The index of the entry or snapshot that holds the latest configuration. */
    long latestIndex() {
        return configurations.peekLast().index;
    }

    /** A number that grows when the latest configuration may have changed. It is cheaper to compare than configurations. */
    long changes() {
        return changes;
    }

    void append(LogEntry entry) {
        Invariant.check(
                entry.index() > latestIndex(), "configuration %d follows that of %d", entry.index(), latestIndex());
        configurations.addLast(new At(entry.index(), Configuration.decode(entry.payload())));
        changes++;
    }

    /** Removes the configurations from an index on, because their entries are overwritten. */
    void truncateFrom(long index) {
        while (latestIndex() >= index) {
            Invariant.check(configurations.size() > 1, "a committed configuration is not overwritten");
            configurations.removeLast();
            changes++;
        }
    }

    /** Forgets the configurations that are no longer in effect at an index. */
    void forgetBefore(long index) {
        At inEffect = removeUpTo(index);
        if (inEffect != null) {
            configurations.addFirst(inEffect);
        }
    }

    /** Replaces the history up to an index by a snapshot's configuration. Later configurations stay. */
    void rebase(long index, Configuration configuration) {
        removeUpTo(index);
        changes++;
        configurations.addFirst(new At(index, configuration));
    }

    /** Removes the configurations up to an index, and returns the last of them, or null if there was none. */
    private At removeUpTo(long index) {
        At last = null;
        while (!configurations.isEmpty() && configurations.peekFirst().index <= index) {
            last = configurations.removeFirst();
        }
        return last;
    }

    /** Replaces all configurations by that of a snapshot. */
    void reset(long index, Configuration configuration) {
        configurations.clear();
        changes++;
        configurations.addLast(new At(index, configuration));
    }

    private record At(long index, Configuration configuration) {}
}
