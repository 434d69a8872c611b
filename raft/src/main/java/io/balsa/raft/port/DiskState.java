package io.balsa.raft.port;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of an application in a store on disk, such as RocksDB or SQLite, for {@code RaftGroup.Builder.diskState}. It may be far larger than
 * the heap. A restart applies only the commands that the store lacks, and its files are copied only to a member that needs them.
 *
 * <p>Balsa opens and closes the store, in a directory below the member's data directory. It closes the store to try another member's
 * checkpoint in another directory, and replaces the store only by one that has opened. A member never has two stores open. So keep everything in
 * the directory that the {@link Opener} is given.
 *
 * <p>Only one thread at a time calls these methods or a function that reads the state, unless the store {@linkplain #isConcurrent is
 * concurrent} or a method says otherwise, as {@code RaftGroup.readShared} does. They may be slow, but must not wait for a call to their own group. An exception halts the member or fails
 * its start. One from making, verifying or trying a checkpoint fails only that checkpoint.
 */
public interface DiskState {
    /**
     * A committed command. All four values are the same on every member.
     *
     * @param index its index in the log. It only grows, so it can serve as a fencing token
     * @param term the term of the leader that appended it
     * @param timeMillis the group's own time, which begins near 0, never goes back, and pauses while there is no leader
     * @param bytes what was proposed; the store may keep or change the array
     */
    record Command(long index, long term, long timeMillis, byte[] bytes) {}

    /**
     * Opens a store.
     *
     * @param <S> the type of the store
     */
    @FunctionalInterface
    interface Opener<S extends DiskState> {
        /** Opens a directory that exists. It is empty for a new member, or holds a store after a close or a crash, or a {@link DiskState#checkpoint}. */
        S open(Path directory) throws Exception;
    }

    /** The state and position of a store at one moment, such as a read transaction. Another thread calls it, beside the store's methods. */
    interface View {
        /** Like {@link DiskState#checkpoint}, for the state of this view. Called at most once. */
        void checkpoint(Path directory) throws Exception;

        /** Releases the view. Called once, before the store is closed, also if no checkpoint was made of it. */
        default void close() throws Exception {}
    }

    /** The position that the last {@link #apply} has stored; null for an empty store. After a crash, that of the data which has survived. */
    byte[] position() throws Exception;

    /**
     * Applies commands, and stores their effects and the position <em>in one atomic write</em>. That write need not be synced: after a crash the
     * store may lack its last writes since {@link #sync}, and Balsa applies them again.
     *
     * <p>Members get the same commands in different batches. So a command must see the effects of the earlier ones in its batch, and nothing may
     * depend on where a batch ends, on a clock, or on anything else that differs between members. For a command that can't be carried out, return a
     * result that says so: an exception would halt every member. But <em>throw an I/O error</em>, such as a full disk or a corrupt file, and never
     * return it as a result: the other members have applied that command, so this store would differ from theirs.
     *
     * @param commands up to 1,024, in order. Empty if only the position advances, or, with the same position, to
     *     probe the store after an interrupted read
     * @param position a few bytes that identify the group and the last log entry of this batch
     * @return one result per command; a null element counts as empty
     */
    List<byte[]> apply(List<Command> commands, byte[] position) throws Exception;

    /** Makes all writes durable that were completed before this call. Balsa then deletes their commands from the log. */
    void sync() throws Exception;

    /**
     * Saves the present state with its position as files that the {@link Opener} can open on another member. Called only when a member or a backup
     * needs them, or to retry after failures. They need not be synced, nor equal those of other members. Later writes must not change them, so
     * hard-link only immutable files. Commands wait meanwhile, unless the store has a {@link #checkpointView}.
     *
     * <p>It is not called unless the disk has space for {@link #checkpointBytes}.
     *
     * @param directory does not exist yet; it is on the file system of the store, and Balsa deletes it
     */
    void checkpoint(Path directory) throws Exception;

    /**
     * The most disk space that a checkpoint would take now, in bytes, without hard links and reflinks. Called before each checkpoint, which fails if
     * that does not fit. Default: empty, and the checkpoint is tried. A store that copies itself should implement this, or a copy that does not fit
     * fills the disk for a moment before it is deleted.
     */
    default OptionalLong checkpointBytes() throws Exception {
        return OptionalLong.empty();
    }

    /**
     * Freezes the current state, so that a checkpoint is copied in the background, instead of by {@link #checkpoint}. Commands wait only for this
     * call, and must not change the view. At most one view is open. Default: empty.
     */
    default Optional<View> checkpointView() throws Exception {
        return Optional.empty();
    }

    /**
     * Reads a whole checkpoint, and throws if it is corrupt. Called before one is sent or saved as a backup, and again on the member that receives
     * it. It runs beside the other methods, also if the store is not concurrent, so it must use only that directory. Default: accepts all.
     *
     * @param directory must not be changed, since its files may be hard links
     */
    default void verifyCheckpoint(Path directory) throws Exception {}

    /**
     * Whether reads and {@link #sync} may run on other threads, beside each other and beside {@link #apply} and {@link #checkpoint}. A read must
     * then see each batch wholly or not at all. Default: false.
     */
    default boolean isConcurrent() {
        return false;
    }

    /** Closes the store. It is the last call, and no other one is running. */
    void close() throws Exception;
}
