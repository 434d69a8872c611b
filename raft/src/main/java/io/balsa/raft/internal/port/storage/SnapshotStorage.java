package io.balsa.raft.internal.port.storage;

import io.balsa.raft.internal.core.SnapshotDescription;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.port.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the snapshots of one group. A snapshot is either complete or does not exist, even if the process or the machine
 * stops at any moment.
 *
 * <p>The {@linkplain SnapshotDescription#checksum() checksum} of a snapshot covers its bytes as they are transferred. Two
 * snapshots with equal metadata, sizes and checksums are the same. An implementation may choose the checksum algorithm, but
 * all servers of a group must use the same one.
 *
 * <p>The methods may be called from several threads, but only one snapshot is written and one is received at a time.
 *
 * <p>Every method may throw a {@link StorageException}: the disk failed, or a snapshot is damaged. A node that can't read
 * the snapshot before the beginning of its log must halt. A {@link DiskFullException} says that a snapshot could not be
 * written or received because the disk is full. Its unfinished files are then deleted, and everything else is unchanged.
 */
public interface SnapshotStorage extends AutoCloseable {
    /** The newest complete snapshot. Its content is not verified yet. */
    Optional<SnapshotDescription> latest();

    /**
     * The newest complete snapshot that is older than the given one and still exists. Used when the newer one is damaged.
     * Its content is not verified yet.
     */
    default Optional<SnapshotDescription> before(SnapshotDescription newer) {
        return Optional.empty();
    }

    /**
     * From how many bytes on the log costs more than a new snapshot. By default, a log costs only room on the disk. From any thread.
     */
    default long costlyLogBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Starts to write a snapshot of this server's state. {@link Writing#publish} makes it the latest one, unless a newer one
     * exists by then.
     */
    Writing write(SnapshotMetadata metadata);

    /**
     * Starts to write the state that a repair is about to replace. {@link Writing#publish} keeps it for the operator,
     * in place of the former such state. It never becomes a snapshot of this storage.
     *
     * @return empty if nothing outlasts the process
     */
    default Optional<Writing> writeBeforeRepair(SnapshotMetadata metadata) {
        return Optional.empty();
    }

    /**
     * Starts or resumes to receive a snapshot of another server. Bytes from an earlier attempt at the same snapshot are used
     * again. Any other unfinished snapshot is deleted.
     */
    Receiving receive(SnapshotDescription description);

    /**
     * Opens a snapshot for sending. It can be read until it is closed, even if newer ones are published in the meantime.
     *
     * @return empty if the snapshot no longer exists
     */
    Optional<Source> open(SnapshotDescription description);

    /**
     * Reads the state in a snapshot, as it was written to {@link Writing#output}.
     *
     * <p>When reading reaches damaged bytes, it fails with a {@link SnapshotDamagedException} that names the file and the
     * position. The end of the stream is reported only if all bytes before it were correct. So the caller must read up to
     * the end before it uses the state.
     */
    InputStream read(SnapshotDescription description) throws IOException;

    /**
     * Deletes all snapshots except the latest one and those that are open. Never fails: if a file can't be deleted now, the
     * next call tries again.
     */
    void deleteOlder();

    /** Like {@link #deleteOlder}, but a storage that has {@link #before} also keeps the snapshot at this index. */
    default void deleteOlderExcept(long index) {
        deleteOlder();
    }

    /**
     * Sets aside a snapshot that is intact, but that the application can't read. {@link #latest()} is then an older
     * one, if there is one.
     *
     * @return where it is kept, for the operator
     */
    default String setAsideUnreadable(SnapshotDescription description) {
        discard(description);
        return where();
    }

    /**
     * Sets a damaged snapshot aside. {@link #latest()} is then an older one, if there is one, and this one may be received
     * again. The damaged file is kept, so that the operator can examine it.
     */
    void discard(SnapshotDescription description);

    /**
     * The snapshots that were set aside in this run and in earlier ones: one line for each, with the file and the reason,
     * for the operator.
     */
    List<String> discarded();

    /** The last entry in the newest of the snapshots that were set aside; 0 if there is none. */
    default long discardedIndex() {
        return 0;
    }

    /** Where the snapshots are stored, for messages to the operator. */
    default String where() {
        return "this server";
    }

    @Override
    void close();

    /** A snapshot that is being written. Used by one thread. */
    interface Writing extends AutoCloseable {
        /** Receives the state; buffered. */
        OutputStream output();

        /** Says that commands wait for the {@link #output}, so it should leave all syncs to {@link #publish}. */
        default void deferSyncs() {}

        /**
         * Makes the written state durable, and then makes it the latest snapshot in one step.
         *
         * @return the latest snapshot now: this one, unless a newer one was received in the meantime
         */
        SnapshotDescription publish() throws IOException;

        /** Completes the snapshot, and reads it as {@link SnapshotStorage#read} would. It can still be published. */
        default InputStream readBack() throws IOException {
            throw new IOException("this storage reads only the snapshots that it has published");
        }

        /**
         * Completes the snapshot for the caller alone, instead of publishing it. It is deleted when the result is
         * closed, or at the next start.
         */
        default Source openUnpublished() throws IOException {
            throw new IOException("this storage reads only the snapshots that it has published");
        }

        /** Deletes the snapshot unless it was published or opened. */
        @Override
        void close();
    }

    /** A snapshot that is being received. Used by one thread. */
    interface Receiving extends AutoCloseable {
        /** The offset of the next byte to store. All bytes before it are stored. */
        long nextOffset();

        /** Stores the bytes at {@link #nextOffset()}. */
        void store(byte[] data) throws IOException;

        /**
         * Verifies the complete snapshot, makes it durable, and then makes it the latest one in one step.
         *
         * @return false if the bytes do not match the announced checksum. They are then deleted, and {@link #nextOffset()}
         *     is 0 again
         */
        boolean publish() throws IOException;

        /** Stops receiving. The stored bytes are kept, so that the transfer can be resumed. */
        @Override
        void close();
    }

    /** The bytes of a snapshot, for sending. Used by one thread. */
    interface Source extends AutoCloseable {
        SnapshotDescription description();

        /**
         * Reads at most {@code maxBytes} bytes at an offset; fewer only at the end. The bytes are verified before they are
         * returned.
         *
         * @throws SnapshotDamagedException if the bytes are damaged
         */
        byte[] read(long offset, int maxBytes) throws IOException;

        @Override
        void close();
    }
}
