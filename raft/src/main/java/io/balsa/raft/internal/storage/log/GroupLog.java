package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.raft.internal.port.storage.GroupLogs;
import io.balsa.raft.internal.port.storage.LogStorage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The log of one group in {@link SharedGroupLogs}, while it is open. */
final class GroupLog implements LogStorage {
    private final SharedGroupLogs all;
    private final GroupState state;
    private volatile boolean closed;

    GroupLog(SharedGroupLogs all, GroupState state) {
        this.all = all;
        this.state = state;
    }

    @Override
    public Optional<GroupLogs> shared() {
        return Optional.of(all);
    }

    @Override
    public void append(List<LogEntry> entries) {
        checkOpen();
        state.append(entries);
    }

    @Override
    public void sync() {
        checkOpen();
        all.sync(state.lastAt());
    }

    @Override
    public boolean encrypts() {
        return all.encrypts();
    }

    @Override
    public boolean hasIdleWork() {
        return all.hasIdleWork();
    }

    @Override
    public void idle() {
        all.idle();
    }

    /**
     * Does not sync. After a crash before the next sync, the log begins where it did before, since its old entries are
     * deleted only after that sync.
     */
    @Override
    public void truncatePrefix(long firstIndexToKeep) {
        checkOpen();
        state.truncatePrefix(firstIndexToKeep);
    }

    @Override
    public void reset(long firstIndex) {
        checkOpen();
        state.reset(firstIndex);
        shielded(() -> all.sync(state.lastAt()));
    }

    /**
     * Runs a sync on a thread of its own, and waits for it. A group starts on the application's thread, whose interrupt would close the file
     * that all groups share.
     */
    static void shielded(Runnable sync) {
        try {
            CompletableFuture.runAsync(sync, task -> ThreadShortage.startThread("balsa-log-sync", task))
                    .join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof Error error) {
                throw error;
            }
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    private void checkOpen() {
        Invariant.check(!closed, "a closed log is not written to");
    }

    @Override
    public long sizeInBytes(long fromIndex, long toIndex) {
        return state.index().recordBytes(fromIndex, toIndex);
    }

    @Override
    public long firstIndex() {
        return state.index().firstIndex();
    }

    @Override
    public long lastIndex() {
        return state.index().lastIndex();
    }

    @Override
    public long termAt(long index) {
        LogIndex entries = state.index();
        LogChecks.checkIndex(index, entries.firstIndex(), entries.lastIndex());
        return entries.termAt(index);
    }

    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, long maxBytes) {
        return state.read(fromIndex, toIndex, maxBytes);
    }

    @Override
    public List<LogEntry> configurations() {
        return state.index().configurations();
    }

    /** Allows the log to be opened again, which syncs the entries that are not durable yet. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            all.closed(state);
        }
    }
}
