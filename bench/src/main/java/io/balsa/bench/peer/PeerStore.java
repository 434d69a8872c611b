package io.balsa.bench.peer;

import io.balsa.bench.ScratchDirectory;
import io.balsa.bench.store.RocksStore;
import io.balsa.raft.port.DiskState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/** The {@link RocksStore} of a peer's member, with what the peers leave to the application: to install a snapshot. Thread-safe. */
final class PeerStore implements AutoCloseable {
    private final Path directory;
    private RocksStore store;

    PeerStore(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        open();
    }

    private void open() throws IOException {
        try {
            store = new RocksStore(directory);
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
    }

    /** Writes commands and the position of the last one in one batch. */
    synchronized void apply(List<DiskState.Command> commands) {
        DiskState.Command last = commands.get(commands.size() - 1);
        byte[] position = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(last.term())
                .putLong(last.index())
                .array();
        try {
            store.apply(commands, position);
        } catch (RocksDBException e) {
            throw new IllegalStateException("can't write to the store in " + directory, e);
        }
    }

    /** Makes a durable checkpoint in a directory that does not exist yet, and returns its files. */
    synchronized List<Path> checkpoint(Path target) throws IOException {
        try {
            store.checkpoint(target);
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
        return filesIn(target);
    }

    static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /** Replaces the store by a received checkpoint. The peer keeps that, so its tables are linked, and only the small files are copied. */
    synchronized void install(Path checkpoint) throws IOException {
        store.close();
        ScratchDirectory.delete(directory);
        Files.createDirectory(directory);
        for (Path file : filesIn(checkpoint)) {
            // The snapshot replaces entries of the log, so it must be as durable. Ratis does not sync it.
            try (FileChannel received = FileChannel.open(file)) {
                received.force(true);
            }
            Path own = directory.resolve(file.getFileName());
            if (file.toString().endsWith(".sst")) {
                Files.createLink(own, file);
            } else {
                Files.copy(file, own);
            }
        }
        open();
    }

    synchronized boolean contains(long key) {
        return store.contains(key);
    }

    @Override
    public synchronized void close() {
        store.close();
    }
}
