package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.DamagedRecordException;
import io.balsa.raft.internal.port.storage.SnapshotDamagedException;
import io.balsa.raft.internal.storage.encryption.DataEncryption;
import io.balsa.raft.internal.storage.encryption.EncryptedFile;
import io.balsa.raft.internal.storage.encryption.KeyUses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Names the files of a directory of snapshots, and reads their headers and trailers.
 *
 * <p>A complete snapshot is named {@code <index>-<term>.snapshot}. The suffix {@code .writing} means incomplete, {@code
 * .damaged-<n>} damaged, and {@code .unreadable} that the application could not read it. {@code incoming.part} is the
 * received part of another server's snapshot, and {@code incoming.description} describes that snapshot. {@code
 * before-repair.snapshot-kept} has the state that the last repair has replaced.
 */
public final class SnapshotFiles {
    public static final String SUFFIX = ".snapshot";
    static final String WRITING_SUFFIX = ".writing";
    static final String DAMAGED_INFIX = ".damaged-";
    static final String UNREADABLE_SUFFIX = ".unreadable";
    static final String BEFORE_REPAIR = "before-repair" + SUFFIX + "-kept";
    static final String INCOMING_PART = "incoming.part";
    static final String INCOMING_DESCRIPTION = "incoming.description";

    /** Stands for the id of a key that can't be read. */
    static final String UNKNOWN_KEY = "unknown";

    private SnapshotFiles() {}

    static Path published(Path directory, SnapshotMetadata metadata) {
        return directory.resolve(String.format(Locale.ROOT, "%020d-%d%s", metadata.index(), metadata.term(), SUFFIX));
    }

    static Path writing(Path directory, SnapshotMetadata metadata) {
        return published(directory, metadata)
                .resolveSibling(published(directory, metadata).getFileName() + WRITING_SUFFIX);
    }

    /** The index in the name of a snapshot, which may be damaged; 0 for a file that Balsa has not named. */
    public static long indexOf(Path snapshot) {
        String name = snapshot.getFileName().toString();
        try {
            return Long.parseLong(name.substring(0, Math.max(0, name.indexOf('-'))));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** A free name for a damaged file. */
    static Path damaged(Path file) {
        int number = 1;
        Path damaged = file.resolveSibling(file.getFileName() + DAMAGED_INFIX + number);
        while (Files.exists(damaged)) {
            number++;
            damaged = file.resolveSibling(file.getFileName() + DAMAGED_INFIX + number);
        }
        return damaged;
    }

    /** The files whose names match, in the order of their names. */
    public static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            files.forEach(found::add);
        }
        Collections.sort(found);
        return found;
    }

    /**
     * Reads the header and the trailer of a snapshot, and not the blocks between them. The name of the file does not count:
     * earlier versions wrote it with the digits of the machine's language.
     *
     * @throws DamagedRecordException if they are damaged or do not match the file's length
     */
    static SnapshotDescription describe(Path file, DataEncryption encryption)
            throws IOException, DamagedRecordException {
        try (SnapshotBytes channel = SnapshotBytes.open(file, encryption)) {
            byte[] start = read(channel, 0, SnapshotFormat.HEADER_START_BYTES);
            int headerLength = SnapshotFormat.headerLength(start);
            SnapshotMetadata metadata = SnapshotFormat.decodeHeader(read(channel, 0, headerLength));
            SnapshotFormat.Trailer trailer = SnapshotFormat.decodeTrailer(
                    read(channel, channel.size() - SnapshotFormat.TRAILER_BYTES, SnapshotFormat.TRAILER_BYTES));
            long size = SnapshotFormat.sizeOf(headerLength, trailer);
            if (size != channel.size()) {
                throw new DamagedRecordException("it has " + channel.size() + " bytes instead of " + size);
            }
            return new SnapshotDescription(metadata, size, trailer.checksum());
        } catch (SnapshotDamagedException e) {
            throw new DamagedRecordException(e.getMessage());
        }
    }

    /**
     * The ids of the keys that a directory's snapshots need, also damaged and incomplete ones, each with one of its files. {@link
     * KeyUses#NONE} is that of a file that is not encrypted.
     */
    public static Map<String, Path> keysOf(Path directory) throws IOException {
        Map<String, Path> keys = new TreeMap<>();
        if (Files.isDirectory(directory)) {
            for (Path file : list(directory, "*{" + SUFFIX + "*," + INCOMING_PART + "}")) {
                keys.put(keyOf(file), file);
            }
        }
        return keys;
    }

    /** The id of the key that a file needs, or {@link KeyUses#NONE}. */
    static String keyOf(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return EncryptedFile.keyOf(channel).orElse(KeyUses.NONE);
        } catch (SnapshotDamagedException e) {
            return UNKNOWN_KEY;
        }
    }

    private static byte[] read(SnapshotBytes channel, long position, int length)
            throws IOException, DamagedRecordException {
        if (position < 0 || channel.size() < position + length) {
            throw new DamagedRecordException("it has only " + channel.size() + " bytes");
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, position + bytes.position()) < 0) {
                throw new DamagedRecordException("it ends at " + (position + bytes.position()));
            }
        }
        return bytes.array();
    }
}
