package io.balsa.raft.port;

import io.balsa.raft.core.LogEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The state that a group replicates. Only one thread at a time calls these methods, and it sees the effects of all earlier
 * calls. Usually this is the thread that applies entries; {@link #read} is often called by a client's thread. {@link
 * Snapshot} has rules of its own.
 *
 * <p>{@link #apply} must be deterministic: the same entries must give the same state and the same results on every server.
 * So it must not use clocks, random numbers or the order of a hash map. An exception from it halts the node.
 *
 * <p>Implement this interface if your state is one long-lived object, such as an injected store: a member keeps its
 * machine, and restores each snapshot into it. The state must be empty when the member starts, because the member
 * replays its log. See docs/reference/migrating.md#keep-a-singleton-store for an example whose snapshot is a directory.
 */
public interface StateMachine {
    /** The value of {@link #nextDeadlineMillis} when no deadline is pending. */
    long NO_DEADLINE = Long.MAX_VALUE;

    /**
     * Applies the next committed entry. Entries of every type are passed in, because each one advances the replicated clock.
     *
     * @return the result for the client that proposed the entry; null counts as empty
     */
    byte[] apply(LogEntry entry);

    /**
     * Answers a query from the current state, now or later. No entry is applied during this call, so it must be quick.
     *
     * <p>If the query has to wait for a change, the state machine keeps {@code reply} and completes it during a later {@link
     * #apply}. When the timeout of the query ends or the node stops, the node completes the reply exceptionally; the state
     * machine must then forget it.
     *
     * @param query the query of the client
     * @param reply to be completed with the answer, on the calling thread
     */
    void read(byte[] query, CompletableFuture<byte[]> reply);

    /**
     * Answers a query from the current state, and again whenever the answer has changed, as long as the state machine can. Otherwise like {@link
     * #read}: the reply ends the query, with an answer that the client has not seen yet, or exceptionally. Only this method, {@link #apply}
     * and {@link #restore} may call {@code answers}.
     *
     * @param answers takes each answer but the last, on the calling thread. The caller must not change it any more. Many queries may get the
     *     same array
     */
    default void watch(byte[] query, Consumer<byte[]> answers, CompletableFuture<byte[]> reply) {
        read(query, reply);
    }

    /**
     * The replicated time in milliseconds at which {@link #apply} has something to expire, or {@link #NO_DEADLINE}. If no
     * other entry is written by then, the leader appends one that carries only the time. It does so up to once a second
     * before that too, so that the time survives restarts.
     */
    long nextDeadlineMillis();

    /**
     * Called once, before the first entry. The replicated clock stands still between entries, so answers that say how long something lasts
     * add the time since the last one. That time differs between servers: {@link #apply} must not depend on it.
     *
     * @param idleMillis the time since this server applied an entry; quick, and callable from any thread
     */
    default void measureIdle(LongSupplier idleMillis) {}

    /**
     * Takes a snapshot of the state after the last applied entry. This is the quick first part, on the thread that applies
     * entries. An exception halts the node; after an {@link IOException} from {@link Snapshot#writeTo}, the node keeps
     * its log and retries.
     *
     * @return the second part, for another thread. Entries that are applied in the meantime must not change it
     */
    Snapshot cutSnapshot();

    /**
     * Replaces the whole state by that of a snapshot.
     *
     * @throws IOException if the input ends early, is damaged or can't be read; the state is then undefined
     */
    void restore(InputStream input) throws IOException;

    /** The state as it was at one index. Used by one thread, which may be another one than that of the state machine. */
    interface Snapshot extends AutoCloseable {
        /**
         * The index of the last entry that the snapshot covers, of whatever type. A snapshot may be cut right after
         * {@link StateMachine#restore}, so write the index into each one, and read it back there.
         */
        long index();

        /** Writes the state. Called at most once. Equal states must give equal bytes on every server. */
        void writeTo(OutputStream output) throws IOException;

        /**
         * Estimates the heap in bytes that is in use only because of this snapshot, such as values that were overwritten after the cut. It
         * grows while entries are applied, and shrinks while {@link #writeTo} makes progress. Callable from any thread, and quick.
         */
        default long retainedBytes() {
            return 0;
        }

        @Override
        void close();
    }
}
