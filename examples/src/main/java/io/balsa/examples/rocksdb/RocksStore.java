package io.balsa.examples.rocksdb;

import io.balsa.raft.port.DiskState;
import io.balsa.raft.port.Verifiable;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Values by key in RocksDB. A command is a key of 8 bytes, and then its value. */
// docs/reference/disk-state.md begins here.
final class RocksStore implements DiskState, Verifiable {
    private static final byte[] POSITION = {0}; // no key of the application

    private final Options options = new Options().setCreateIfMissing(true);
    private final WriteOptions writes = new WriteOptions().setDisableWAL(true); // Balsa's log is the WAL
    private final RocksDB db;

    RocksStore(Path directory) throws RocksDBException {
        db = RocksDB.open(options, directory.toString());
    }

    byte[] get(byte[] key) { // group.read(store -> store.get(key))
        try {
            return db.get(key);
        } catch (RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public byte[] position() throws RocksDBException {
        return db.get(POSITION);
    }

    @Override
    public List<byte[]> apply(List<Command> commands, byte[] position) throws RocksDBException {
        try (WriteBatch batch = new WriteBatch()) { // data and position in one atomic write
            for (Command command : commands) {
                byte[] bytes = command.bytes();
                batch.put(Arrays.copyOf(bytes, 8), Arrays.copyOfRange(bytes, Math.min(8, bytes.length), bytes.length));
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
    public void checkpoint(Path directory) throws RocksDBException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) { // flushes, then makes hard links
            checkpoint.createCheckpoint(directory.toString());
        }
    }

    @Override
    public void verifyCheckpoint(Path directory) throws RocksDBException {
        try (RocksDB copy = RocksDB.openReadOnly(options, directory.toString())) {
            copy.verifyChecksum();
        }
    }

    @Override
    public void digest(Digest digest) throws RocksDBException {
        try (RocksIterator entries = db.newIterator()) { // does not see later writes
            digest.resumeCommands();
            for (entries.seekToFirst(); entries.isValid(); entries.next()) {
                if (!Arrays.equals(entries.key(), POSITION)) {
                    digest.add(entries.key(), entries.value());
                }
            }
            entries.status(); // throws if an error has ended the loop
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
    // docs/reference/disk-state.md ends here.

    /** The checksum of all keys and values, in the order of the keys. */
    long checksum() {
        CRC32C checksum = new CRC32C();
        try (RocksIterator entries = db.newIterator()) {
            for (entries.seekToFirst(); entries.isValid(); entries.next()) {
                if (!Arrays.equals(entries.key(), POSITION)) {
                    checksum.update(entries.key());
                    checksum.update(entries.value());
                }
            }
        }
        return checksum.getValue();
    }
}
