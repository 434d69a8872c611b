package io.balsa.simulation;

import io.balsa.raft.core.LogEntry;

/** Identifies an entry, and all entries before it. */
record Position(long index, long term) {
    static Position of(LogEntry entry) {
        return new Position(entry.index(), entry.term());
    }
}
