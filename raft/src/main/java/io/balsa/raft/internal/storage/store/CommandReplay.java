package io.balsa.raft.internal.storage.store;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.port.DiskState;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Reads commands from the log again, for a store that has lost them. The sessions of a running member can't go back, so this class remembers
 * which commands they have filtered out. Used by the thread that applies entries.
 */
final class CommandReplay {
    private static final long MAX_BATCH_BYTES = 4 << 20;
    private static final int MAX_BATCH = 1024;

    private final LogStorage log;
    private final NavigableSet<Long> filtered = new TreeSet<>();
    private long forgottenIndex;

    CommandReplay(LogStorage log) {
        this.log = log;
    }

    /** Notes what the sessions have made of an entry. */
    void note(LogEntry logged, LogEntry taken) {
        if (taken.type() != logged.type()) {
            filtered.add(logged.index());
        }
    }

    /** Forgets the entries that the log no longer has. */
    void trim() {
        forgetUpTo(log.firstIndex() - 1);
    }

    void forgetUpTo(long index) {
        forgottenIndex = Math.max(forgottenIndex, index);
        filtered.headSet(index, true).clear();
    }

    /** True for an index at which the store was last synced, and for later ones. */
    boolean hasAllAfter(long index) {
        return index >= Math.max(forgottenIndex, log.firstIndex() - 1);
    }

    /** The first batch of a range. */
    List<LogEntry> read(long afterIndex, long lastIndex) {
        return log.read(afterIndex + 1, Math.min(lastIndex, afterIndex + MAX_BATCH), MAX_BATCH_BYTES);
    }

    /** Copies of the commands that these noted entries have for a store at an index. */
    List<DiskState.Command> commandsOf(List<LogEntry> entries, long afterIndex) {
        return entries.stream()
                .filter(entry -> entry.type() == EntryType.COMMAND
                        && entry.index() > afterIndex
                        && !filtered.contains(entry.index()))
                .map(entry -> new DiskState.Command(
                        entry.index(),
                        entry.term(),
                        entry.timeMillis(),
                        SessionCommand.applicationCommand(entry.payload())))
                .toList();
    }
}
