package io.balsa.raft;

import io.balsa.raft.port.StateMachine;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The state of an application. Each member of a {@link RaftGroup} has a copy. All members apply the same commands in
 * the same order, so all copies are equal.
 *
 * <p>Only one thread at a time calls these methods, and it sees the effects of all earlier calls. So an implementation
 * needs no locks. No function of {@link RaftGroup#read} or {@link RaftGroup#readShared} runs at the same time. The methods must not wait for a call to
 * the group itself.
 *
 * <p>A new object must be empty. A member creates one when it starts, for each snapshot that it restores, and for a trial of
 * {@link #readState}. These objects must not share anything that changes, such as an injected store.
 * A member halts if it can prove that they do, and that this corrupts its state. For such a store, implement {@link
 * StateMachine} instead.
 */
public interface ReplicatedState {
    /**
     * Applies the next command.
     *
     * <p>The same commands must give the same state and the same results on every member. So this method may not use a
     * clock, random numbers, the order of a {@code HashMap}, files, other services, or anything else that differs
     * between members. It should be quick, because all later commands wait for it.
     *
     * <p>An exception halts the node, because its copy may be changed in part. The command is the same on every member,
     * so it halts all of them. For a command that can't be carried out, return a result that says so.
     *
     * <p>A restart after a crash replays the log. So a later build must give each command the same meaning, and effects
     * outside the state repeat.
     *
     * @param command the bytes that were passed to {@link RaftGroup#propose}
     * @return the result for the caller of {@code propose}; null counts as empty
     */
    byte[] apply(byte[] command);

    /**
     * Writes the whole state as a snapshot, and must not change it. Each member calls this from time to time, and when
     * it closes. It can then delete old commands from the log, and a new member need not apply them all.
     *
     * <p>Everything that this method writes is in the snapshot; there is no buffer to flush. Write the number of parts
     * before the parts, so that {@link #readState} knows how many to read. {@link DataOutput#writeUTF} accepts at most
     * 64 KiB. For a library that needs a stream, create a {@link java.io.ByteArrayOutputStream}, close the library's
     * stream, then write the length and the bytes.
     *
     * <p>No command is applied while this method runs. Output beyond 4 MiB may stream into a file, which is synced afterwards. To avoid that pause, use a
     * {@link CopyOnWriteState}, or a {@link io.balsa.raft.port.DiskState}.
     *
     * <p>If this method throws, the node continues with a warning in its health. It keeps the whole log, and tries again
     * later.
     */
    void writeState(DataOutput output) throws IOException;

    /**
     * Reads the whole state into this new object. {@link #writeState} has written it on this or another member, perhaps
     * in an earlier version of the application.
     *
     * <p>Bytes that are left unread count as a failure. An exception halts the node, or makes its start fail. The data
     * on disk stays unchanged. The builder's {@code withoutSnapshotOnClose()} lets the start replay the log instead.
     *
     * <p>After a start, a member restores its first snapshot of up to 4 MiB as a trial, before it deletes old
     * commands from the log. Commands wait meanwhile. The trial fails if this method throws, or if the object then
     * still writes the empty state although the snapshot differs. The member drops that snapshot, and keeps the log.
     * A correct state may do the latter too, so a backup still gets that snapshot, with a warning.
     */
    void readState(DataInput input) throws IOException;

    /**
     * Tells the state the time and the index, if it needs them. Called once for each entry of the log, on every member: before each
     * command, when the deadline of {@link #nextDeadlineMillis} is due, up to once a second before that, and when the leader or the members change.
     * Like {@link #apply}, it may change the state, and the same rules hold.
     *
     * <p>After {@link #readState}, the new object gets the index and time of the snapshot, so it can keep them for reads. If that call throws, or
     * changes what {@link #writeState} writes, the member restores into another object without it. Such a state must write both values itself,
     * and so must a {@link CopyOnWriteState}, which never gets that call.
     *
     * @param index the index in the log. It is larger at each call, so it can serve as a fencing token
     * @param timeMillis the group's own time in milliseconds, the same on every member. It begins near 0 with the
     *     group, never goes back, and stands still while there is no leader. If you need the calendar time, put it into
     *     the command
     */
    default void advance(long index, long timeMillis) {}

    /**
     * The next time at which the state has something to do, such as to expire an item, in the time of {@link #advance}.
     * It must not change the state, because members call it at different moments.
     *
     * @return the time in milliseconds; {@link StateMachine#NO_DEADLINE} for never
     */
    default long nextDeadlineMillis() {
        return StateMachine.NO_DEADLINE;
    }
}
