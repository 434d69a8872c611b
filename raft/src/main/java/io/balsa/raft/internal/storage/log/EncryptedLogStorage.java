package io.balsa.raft.internal.storage.log;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.balsa.raft.internal.port.storage.GroupLogs;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.EntryCipher;
import io.balsa.raft.port.StorageException;
import java.util.List;
import java.util.Optional;

/**
 * A log whose commands are encrypted by {@link EntryCipher} before another log stores them. That log has its usual records, checksums and
 * recovery, and can be checked without a key. Entries that were stored before the encryption began can still be read.
 */
public final class EncryptedLogStorage implements LogStorage, HasSegments {
    /** Entries are encrypted together up to this size. The log stores an append of this size as one record. */
    private static final int BATCH_BYTES = SegmentedLogStorage.SPLIT_BYTES;

    /** Enough for a whole batch, which is decrypted as a whole. */
    private static final int READ_BYTES = 2 * BATCH_BYTES;

    private final LogStorage log;
    private final EntryCipher cipher;
    private final boolean encrypts;
    private final LogOptions options;
    private final Runnable onShortened;

    /**
     * @param log closed with this
     * @param options of the log without encryption
     * @param onShortened called when entries at the beginning were deleted
     */
    public EncryptedLogStorage(LogStorage log, DataEncryption encryption, LogOptions options, Runnable onShortened) {
        this.log = log;
        this.cipher = new EntryCipher(encryption);
        this.encrypts = encryption.encrypts();
        this.options = options;
        this.onShortened = onShortened;
    }

    @Override
    public void append(List<LogEntry> appended) {
        Entries entries = Entries.copyOf(appended);
        LogChecks.checkAppend(entries, firstIndex(), lastIndex());
        LogChecks.checkPayloads(entries, options.maxPayloadBytes());
        // Entries of a shared log are read one by one, and each has the commands of a whole batch.
        int maxBytes = options.isOfGroups() ? 0 : BATCH_BYTES - EntryCipher.OVERHEAD_BYTES;
        EntryBytes.split(
                entries, maxBytes, EntryCipher.OVERHEAD_IN_BATCH_BYTES, batch -> log.append(cipher.encrypt(batch)));
    }

    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, long maxBytes) {
        LogChecks.checkRange(fromIndex, toIndex, firstIndex(), lastIndex());
        if (fromIndex == toIndex) {
            return readFrom(fromIndex, toIndex);
        }
        return RecordReads.read(fromIndex, toIndex, maxBytes, next -> readFrom(next, toIndex));
    }

    private List<LogEntry> readFrom(long fromIndex, long toIndex) {
        List<LogEntry> stored = log.read(fromIndex, toIndex, READ_BYTES);
        while (true) {
            try {
                return cipher.decrypt(
                        stored, index -> log.read(index, index, READ_BYTES).get(0));
            } catch (StorageException | InvariantViolation e) {
                List<LogEntry> again = log.read(fromIndex, toIndex, READ_BYTES);
                if (again.equals(stored)) {
                    throw e;
                }
                // The writer replaced the entries between the two reads.
                stored = again;
            }
        }
    }

    @Override
    public void truncatePrefix(long firstIndexToKeep) {
        log.truncatePrefix(firstIndexToKeep);
        onShortened.run();
    }

    @Override
    public void reset(long firstIndex) {
        log.reset(firstIndex);
        onShortened.run();
    }

    @Override
    public void endSegment() {
        if (log instanceof HasSegments segments) {
            segments.endSegment();
        }
    }

    @Override
    public boolean encrypts() {
        return encrypts;
    }

    @Override
    public void sync() {
        log.sync();
    }

    @Override
    public boolean hasIdleWork() {
        return log.hasIdleWork();
    }

    @Override
    public void idle() {
        log.idle();
    }

    @Override
    public Optional<GroupLogs> shared() {
        return log.shared();
    }

    @Override
    public long firstIndex() {
        return log.firstIndex();
    }

    @Override
    public long sizeInBytes(long fromIndex, long toIndex) {
        return log.sizeInBytes(fromIndex, toIndex);
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
    }

    @Override
    public long termAt(long index) {
        return log.termAt(index);
    }

    @Override
    public List<LogEntry> configurations() {
        return log.configurations();
    }

    @Override
    public void close() {
        log.close();
    }
}
