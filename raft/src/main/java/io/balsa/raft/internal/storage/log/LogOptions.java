package io.balsa.raft.internal.storage.log;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.port.storage.EntryBytes;
import io.balsa.raft.internal.storage.encryption.EntryCipher;

/**
 * How a log uses its disk.
 *
 * @param segmentBytes the limit of a segment; a record that exceeds it begins the next one
 * @param allocationBytes how much disk space is allocated at a time, a multiple of 4096. Larger steps are no faster, and without steps each
 *     sync is slower
 * @param isOfGroups whether the log holds the logs of groups ({@link SharedGroupLogs}). Its entries are then read one by
 *     one, which takes 4 bytes of memory for each.
 * @param isEncrypted whether payloads are larger by {@link EntryCipher#OVERHEAD_BYTES}
 * @param keepsSpares whether the files of deleted segments are used again, which saves writes
 */
public record LogOptions(
        int segmentBytes, int allocationBytes, boolean isOfGroups, boolean isEncrypted, boolean keepsSpares) {
    public static final LogOptions DEFAULT = new LogOptions(64 << 20, 256 << 10);

    LogOptions(int segmentBytes, int allocationBytes) {
        this(segmentBytes, allocationBytes, false, false, true);
    }

    /** The same for a log that holds the logs of groups. */
    public LogOptions ofGroups() {
        return new LogOptions(segmentBytes, allocationBytes, true, isEncrypted, keepsSpares);
    }

    /** The same for a log below an {@link EncryptedLogStorage}. */
    public LogOptions ofEncrypted(boolean keepingSpares) {
        return new LogOptions(segmentBytes, allocationBytes, isOfGroups, true, keepingSpares);
    }

    /** The largest payload. An entry of a group is the payload of an entry of the shared log, together with its overhead. */
    int maxPayloadBytes() {
        return SegmentedLogStorage.MAX_PAYLOAD_BYTES
                + (isOfGroups ? GroupRecord.APPEND_HEADER_BYTES + EntryBytes.OVERHEAD_BYTES : 0)
                + (isEncrypted ? EntryCipher.OVERHEAD_BYTES : 0);
    }

    public LogOptions {
        Invariant.check(segmentBytes > 0, "segmentBytes is positive");
        Invariant.check(
                allocationBytes > 0 && allocationBytes % DirectWrites.BLOCK_BYTES == 0,
                "allocationBytes is a positive multiple of 4096");
    }
}
