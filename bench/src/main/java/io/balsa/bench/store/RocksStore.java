package io.balsa.bench.store;

import io.balsa.raft.port.DiskState;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The store of docs/reference/disk-state.md, which every library replicates. A command is a key of 8 bytes, and then
 * its value.
 */
public final class RocksStore implements DiskState {
    private static final byte[] POSITION = {0};

    static {
        RocksDB.loadLibrary();
    }

    private final Options options = new Options().setCreateIfMissing(true);
    private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
    private final RocksDB db;
    private final Path directory;
    private final long openingNanos;

    /** Opens the store in a directory that exists. */
    public RocksStore(Path directory) throws RocksDBException {
        long began = System.nanoTime();
        this.db = RocksDB.open(options, directory.toString());
        this.directory = directory;
        this.openingNanos = System.nanoTime() - began;
    }

    /** A command with a value of zeros. */
    public static byte[] put(long key, int commandBytes) {
        return ByteBuffer.allocate(commandBytes).putLong(key).array();
    }

    public Path directory() {
        return directory;
    }

    /** How long RocksDB took to open. */
    public long openingNanos() {
        return openingNanos;
    }

    /** Whether the key has a value. */
    public boolean contains(long key) {
        try {
            return db.get(put(key, Long.BYTES)) != null;
        } catch (RocksDBException e) {
            throw new IllegalStateException("can't read the store in " + directory, e);
        }
    }

    @Override
    public byte[] position() throws RocksDBException {
        return db.get(POSITION);
    }

    @Override
    public List<byte[]> apply(List<Command> commands, byte[] position) throws RocksDBException {
        try (WriteBatch batch = new WriteBatch()) {
            for (Command command : commands) {
                byte[] bytes = command.bytes();
                batch.put(Arrays.copyOf(bytes, Long.BYTES), Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
            }
            batch.put(POSITION, position);
            db.write(writes, batch);
        }
        return Collections.nCopies(commands.size(), null);
    }

    @Override
    public void sync() throws RocksDBException {
        try (FlushOptions flush = new FlushOptions()) {
            db.flush(flush.setWaitForFlush(true));
        }
    }

    @Override
    public void checkpoint(Path target) throws RocksDBException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(target.toString());
        }
    }

    @Override
    public boolean isConcurrent() {
        return true;
    }

    @Override
    public void close() {
        db.close();
        writes.close();
        options.close();
    }
}
