package io.balsa.raft.internal.storage.snapshot;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.NewerDataException;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.port.StorageException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The first snapshot of a restored group. Only the application can read its state, so the tool can't bring that to the index at which the
 * new generation begins. This snapshot holds the way there instead: the former snapshot, the entries after it, and one empty entry at the
 * new index. Each member that restores it makes the same calls, so all get the same state.
 *
 * <pre>
 * header    magic 8 "BalsaGen" | version 1 | owner of the store, as of DataOutput.writeUTF | index of the snapshot 8 | last former index 8
 * snapshot  { length 4 | bytes } | 0 in 4
 * entries   { index 8 | term 8 | time 8 | type, as of writeUTF | length 4 | payload } | 0 in 8
 * </pre>
 *
 * <p>A state in memory has no owner. The snapshot of a state on disk is at most a marker, since its files are in their place.
 */
public final class FormerLog {
    /** The owner of an imported store. That of a group's store has a slash. */
    public static final String IMPORTED = "imported";

    private static final byte[] MAGIC =
            ByteBuffer.allocate(Long.BYTES).putLong(0x42616c7361_47656eL).array();
    private static final int VERSION = 1;
    private static final int BLOCK_BYTES = 64 << 10;
    private static final int MAX_BATCH = 1024;
    private static final int MAX_BATCH_BYTES = 4 << 20;

    private final DataInputStream input;
    private final String storeOwner;
    private final long snapshotIndex;
    private final long lastIndex;

    /** Reads a snapshot of a state machine. */
    public interface Restorer {
        void restore(InputStream snapshot) throws IOException;
    }

    private FormerLog(InputStream source) throws IOException {
        input = new DataInputStream(source);
        input.skipNBytes(MAGIC.length);
        NewerDataException.check("the restored state", input.readUnsignedByte(), VERSION);
        storeOwner = input.readUTF();
        snapshotIndex = input.readLong();
        lastIndex = input.readLong();
    }

    /** Whether a stream is at the start of such a snapshot. Consumes nothing. */
    private static boolean beginsAt(BufferedInputStream snapshot) throws IOException {
        return startsWith(snapshot, MAGIC);
    }

    public static boolean startsWith(BufferedInputStream stream, byte[] magic) throws IOException {
        stream.mark(magic.length);
        byte[] start = stream.readNBytes(magic.length);
        stream.reset();
        return Arrays.equals(start, magic);
    }

    /**
     * Restores a state in memory from a snapshot of any kind.
     *
     * @param endGeneration called after the last entry of each former generation
     */
    public static void restore(InputStream snapshot, Restorer machine, Consumer<LogEntry> apply, Runnable endGeneration)
            throws IOException {
        BufferedInputStream buffered = new BufferedInputStream(snapshot);
        if (!beginsAt(buffered)) {
            machine.restore(buffered);
            return;
        }
        FormerLog former = new FormerLog(buffered);
        if (!former.storeOwner.isEmpty()) {
            throw new StorageException("the restored data is that of a DiskState; start this member with one");
        }
        former.replay(inner -> restore(inner, machine, apply, endGeneration), entries -> entries.forEach(apply));
        endGeneration.run();
    }

    /** Reads the owner of the store, an empty string for a state in memory. Empty for any other snapshot, of which it consumes nothing. */
    public static Optional<String> ownerAt(BufferedInputStream snapshot) throws IOException {
        return beginsAt(snapshot) ? Optional.of(new FormerLog(snapshot).storeOwner) : Optional.empty();
    }

    /**
     * Whether the latest snapshot is the first of a group that began with imported data. Unlike a restored group, it
     * has no former entry.
     */
    public static boolean isImport(SnapshotStorage snapshots) {
        try (BufferedInputStream snapshot = openLatest(snapshots)) {
            return beginsAt(snapshot) && new FormerLog(snapshot).lastIndex == 0;
        } catch (IOException e) {
            throw new StorageException("the latest snapshot can't be read: " + e.getMessage(), e);
        }
    }

    /** The group that has written the store, if the latest snapshot is the first of a restored group. */
    public static Optional<String> storeOwner(SnapshotStorage markers) {
        if (markers.latest().isEmpty()) {
            return Optional.empty();
        }
        try (BufferedInputStream marker = openLatest(markers)) {
            Optional<String> owner = ownerAt(marker);
            if (owner.filter(String::isEmpty).isPresent()) {
                throw new StorageException(
                        "the restored data is that of a state in memory; start this member with one");
            }
            return owner;
        } catch (IOException unreadable) {
            // The node reads it next, and then reports the damage or goes back to an older one.
            return Optional.empty();
        }
    }

    /**
     * Brings a restored store to the first index of its generation.
     *
     * @param index the last entry that the store has
     * @param apply must skip the entries up to that one
     * @return false if the entries do not continue from there
     */
    public static boolean replay(
            SnapshotStorage markers, long index, Restorer machine, Consumer<List<LogEntry>> apply) {
        try (BufferedInputStream marker = openLatest(markers)) {
            FormerLog former = new FormerLog(marker);
            boolean continues = former.snapshotIndex <= index && index <= former.lastIndex;
            if (continues) {
                former.replay(machine, apply);
            }
            return continues;
        } catch (IOException e) {
            throw new StorageException("the restored data can't be read; restore it again: " + e.getMessage(), e);
        }
    }

    private void replay(Restorer machine, Consumer<List<LogEntry>> apply) throws IOException {
        Blocks snapshot = new Blocks(input);
        if (snapshot.hasMore()) {
            machine.restore(snapshot);
            snapshot.transferTo(OutputStream.nullOutputStream());
        }
        List<LogEntry> batch = new ArrayList<>();
        long batchBytes = 0;
        for (LogEntry entry = next(); entry != null; entry = next()) {
            batch.add(entry);
            batchBytes += entry.sizeInBytes();
            if (entry.index() > lastIndex || batch.size() == MAX_BATCH || batchBytes >= MAX_BATCH_BYTES) {
                apply.accept(List.copyOf(batch));
                batch.clear();
                batchBytes = 0;
            }
        }
    }

    private static BufferedInputStream openLatest(SnapshotStorage markers) throws IOException {
        return new BufferedInputStream(markers.read(markers.latest().orElseThrow()));
    }

    /** Null after the last entry. */
    private LogEntry next() throws IOException {
        long index = input.readLong();
        if (index == 0) {
            // The storage checks the whole snapshot at its end.
            input.transferTo(OutputStream.nullOutputStream());
            return null;
        }
        long term = input.readLong();
        long timeMillis = input.readLong();
        EntryType type = EntryType.valueOf(input.readUTF());
        return new LogEntry(index, term, type, timeMillis, input.readNBytes(input.readInt()));
    }

    /** The former snapshot, whose reader must see its end. */
    private static final class Blocks extends InputStream {
        private final DataInputStream source;
        private int left;
        private boolean isOver;

        Blocks(DataInputStream source) {
            this.source = source;
        }

        boolean hasMore() throws IOException {
            if (left == 0 && !isOver) {
                left = source.readInt();
                isOver = left == 0;
            }
            return !isOver;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, target.length);
            if (!hasMore()) {
                return length == 0 ? 0 : -1;
            }
            int count = Math.min(length, left);
            source.readFully(target, offset, count);
            left -= count;
            return count;
        }
    }

    /** Writes each array as a block of the former snapshot. */
    private static final class BlockOutput extends OutputStream {
        private final DataOutputStream target;

        BlockOutput(DataOutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            // An empty block would end the snapshot.
            if (length > 0) {
                target.writeInt(length);
                target.write(bytes, offset, length);
            }
        }
    }

    /** Writes such a snapshot. */
    public static final class Writer {
        private final DataOutputStream output;

        /**
         * @param storeOwner empty for a state in memory
         * @param snapshot empty if there is none
         */
        public Writer(OutputStream target, String storeOwner, long snapshotIndex, long lastIndex, InputStream snapshot)
                throws IOException {
            this(target, storeOwner, snapshotIndex, lastIndex, snapshot::transferTo);
        }

        /** @param snapshot may close its stream, which leaves the target open */
        public Writer(
                OutputStream target,
                String storeOwner,
                long snapshotIndex,
                long lastIndex,
                SnapshotEncoder.State snapshot)
                throws IOException {
            output = new DataOutputStream(new BufferedOutputStream(target));
            output.write(MAGIC);
            output.writeByte(VERSION);
            output.writeUTF(storeOwner);
            output.writeLong(snapshotIndex);
            output.writeLong(lastIndex);
            OutputStream blocks = new BufferedOutputStream(new BlockOutput(output), BLOCK_BYTES);
            snapshot.writeTo(blocks);
            blocks.flush();
            output.writeInt(0);
        }

        public void add(LogEntry entry) throws IOException {
            output.writeLong(entry.index());
            output.writeLong(entry.term());
            output.writeLong(entry.timeMillis());
            output.writeUTF(entry.type().name());
            output.writeInt(entry.payload().length);
            output.write(entry.payload());
        }

        /**
         * Completes the snapshot.
         *
         * @param first the entry after which the log of the new generation begins
         */
        public void finish(SnapshotMetadata first) throws IOException {
            add(new LogEntry(first.index(), first.term(), EntryType.NO_OP, first.timeMillis(), new byte[0]));
            output.writeLong(0);
            output.flush();
        }
    }
}
