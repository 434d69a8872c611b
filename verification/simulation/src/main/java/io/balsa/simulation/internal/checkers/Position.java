package io.balsa.simulation.internal.checkers;

import io.balsa.raft.core.LogEntry;

/** Identifies an entry, and all entries before it. */
public record Position(long index, long term) {
    public static Position of(LogEntry entry) {
        return new Position(entry.index(), entry.term());
    }
}
