package io.balsa.examples.migration;

import io.balsa.raft.port.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Turns a snapshot that is a directory into the stream that a {@link StateMachine} needs, and back. Balsa stores that
 * stream, checks it and sends it to other members, so the directories are temporary. They are not encrypted, and
 * empty subdirectories are not kept.
 */
final class SnapshotDirectories {
    /** Distinguishes these snapshots from those of another kind of state. */
    private static final int MAGIC = 0x44495231;

    private static final int BUFFER_BYTES = 64 << 10;

    private final Path scratch;

    /** Writes the state into a directory, or replaces the state by the content of one. */
    interface Action {
        void run(Path directory) throws IOException;
    }

    /** @param scratch a directory for this object alone, which deletes whatever a crash has left there */
    SnapshotDirectories(Path scratch) throws IOException {
        this.scratch = Files.createDirectories(scratch);
        delete(scratch);
    }

    /** Saves the state now, and streams the files later, while commands are applied again. */
    StateMachine.Snapshot cut(long index, Action save) {
        Path directory = scratch.resolve("cut-" + UUID.randomUUID());
        try {
            save.run(Files.createDirectories(directory));
            return new Saved(index, directory, null);
        } catch (IOException failure) {
            // An exception from cutSnapshot would halt the member. After one from writeTo, it keeps its log and
            // retries.
            return new Saved(index, directory, failure);
        }
    }

    /** Unpacks a snapshot, loads it, and returns its index. */
    long restore(InputStream snapshot, Action load) throws IOException {
        DataInputStream input = new DataInputStream(snapshot);
        if (input.readInt() != MAGIC) {
            throw new IOException("the snapshot is not a packed directory");
        }
        long index = input.readLong();
        Path directory = Files.createDirectories(scratch.resolve("restore-" + UUID.randomUUID()));
        try {
            for (int left = input.readInt(); left > 0; left--) {
                unpack(input, directory);
            }
            load.run(directory);
            return index;
        } finally {
            delete(directory);
        }
    }

    private static void unpack(DataInputStream input, Path directory) throws IOException {
        String name = input.readUTF();
        Path file = directory.resolve(name).normalize();
        if (!file.startsWith(directory.normalize())) {
            throw new IOException("the snapshot names a file outside its directory: " + name);
        }
        Files.createDirectories(file.getParent());
        byte[] buffer = new byte[BUFFER_BYTES];
        try (OutputStream output = Files.newOutputStream(file)) {
            for (long left = input.readLong(); left > 0; left -= BUFFER_BYTES) {
                int length = (int) Math.min(left, BUFFER_BYTES);
                input.readFully(buffer, 0, length);
                output.write(buffer, 0, length);
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** @param failure null if the directory is complete */
    private record Saved(long index, Path directory, IOException failure) implements StateMachine.Snapshot {
        @Override
        public void writeTo(OutputStream snapshot) throws IOException {
            if (failure != null) {
                throw failure;
            }
            List<String> names;
            try (Stream<Path> paths = Files.walk(directory)) {
                names = paths.filter(Files::isRegularFile)
                        .map(file -> directory.relativize(file).toString().replace(File.separatorChar, '/'))
                        .sorted()
                        .toList();
            }
            DataOutputStream output = new DataOutputStream(snapshot);
            output.writeInt(MAGIC);
            output.writeLong(index);
            output.writeInt(names.size());
            for (String name : names) {
                output.writeUTF(name);
                output.writeLong(Files.size(directory.resolve(name)));
                Files.copy(directory.resolve(name), output);
            }
        }

        @Override
        public void close() {
            try {
                delete(directory);
            } catch (IOException failed) {
                System.err.println("can't delete " + directory + " before the next start: " + failed);
            }
        }
    }
}
