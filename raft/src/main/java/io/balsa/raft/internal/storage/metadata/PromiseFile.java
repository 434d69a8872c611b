package io.balsa.raft.internal.storage.metadata;

import io.balsa.raft.internal.storage.files.Crc32c;
import io.balsa.raft.internal.storage.files.DurableFiles;
import io.balsa.raft.internal.storage.files.Syncer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * A small file with the longest time for which this server promised its leaders not to vote for another candidate. It is
 * separate from the file of term and vote, because older versions of Balsa refuse that file if it has more content.
 *
 * <pre>magic 4 | version 2 | milliseconds 8 | CRC32C 4</pre>
 */
public final class PromiseFile {
    /** The file's name. It is in the same directory as the file of term and vote. */
    public static final String NAME = "promise";

    private static final int MAGIC = 0x4248_5052; // "BHPR"
    private static final short VERSION = 1;
    private static final int BYTES = 18;
    private static final int CHECKED_BYTES = 14;

    private PromiseFile() {}

    /** Reads the milliseconds. Empty if the file is missing, damaged or of another version. */
    static OptionalLong read(Path file) throws IOException {
        byte[] content;
        try {
            content = Files.readAllBytes(file);
        } catch (NoSuchFileException missing) {
            return OptionalLong.empty();
        }
        ByteBuffer source = ByteBuffer.wrap(content);
        boolean isWhole = content.length == BYTES
                && source.getInt(CHECKED_BYTES) == Crc32c.of(content, 0, CHECKED_BYTES)
                && source.getInt() == MAGIC
                && source.getShort() == VERSION;
        long millis = isWhole ? source.getLong() : -1;
        return millis >= 0 ? OptionalLong.of(millis) : OptionalLong.empty();
    }

    /** Replaces the file, durably. After a crash it has the old or the new content. */
    static void write(Path file, long millis, Syncer syncer) throws IOException {
        ByteBuffer target = ByteBuffer.allocate(BYTES);
        target.putInt(MAGIC).putShort(VERSION).putLong(millis);
        DurableFiles.replace(
                file, target.putInt(Crc32c.of(target.array(), 0, CHECKED_BYTES)).array(), syncer);
    }
}
