package io.balsa.statemachine.session;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A listener that bounds the memory of its watch, for a process that runs watches on behalf of many clients. The watch holds only responses
 * that the listener has admitted. It drops any other one, waits for {@link #whenReady}, and asks again from its cursor, so nothing is lost.
 */
public interface PacedListener extends WatchListener {
    /**
     * Decides whether the watch may hold a response. Called on a thread of the network or the node, and must not block.
     *
     * @param bytes the encoded size of the response
     * @return what the watch runs when it no longer holds the response, unless the watch is closed first; empty to drop the response
     */
    Optional<Runnable> admit(int bytes);

    /** Completes when the listener would admit the response that it has just rejected. The watch may cancel the future. */
    CompletableFuture<Void> whenReady(int bytes);

    /** The watch ends, so that its remote client learns of the failure, and resumes from its own cursor. */
    @Override
    default boolean resumesAfter(Throwable failure) {
        return false;
    }

    /** Called when the watch has no other change up to a log index, so that a later watch can continue from there. */
    default void onProgress(long index) {}

    /** Reads all keys itself, page by page, so that the watch never holds them. {@link #onChanges} gets only changes. */
    interface OfKeys extends PacedListener, KeyChangeListener {
        /**
         * Reads and handles all keys of the range. Runs on the thread of the watch, and may block. {@code SESSION} reads of the same client
         * see all writes that were acknowledged before the call.
         *
         * @return the revision of the list
         * @throws RuntimeException handled like the failure of a query: the watch retries, unless the failure is permanent
         */
        long list(KeyChanges.Kind reason);

        /**
         * Gets the changes of an entry that do not fit into one response, chunk by chunk. If the cluster drops the entry before its last chunk,
         * {@link #list} follows instead.
         *
         * @param chunk has the revision of the entry, which is complete only with the last chunk
         */
        default void onChunk(KeyChanges chunk, boolean isLast) {
            long complete = chunk.revision() - (isLast ? 0 : 1);
            onChanges(new KeyChanges(chunk.kind(), chunk.changes(), complete));
        }
    }

    /** Reads all instances itself, page by page. {@link #onList} is not called. */
    interface OfServices extends PacedListener, ServiceListener {
        /**
         * Like {@link OfKeys#list}.
         *
         * @return the log index after which the watch continues
         */
        long list();

        @Override
        default void onList(ServiceList list) {}
    }
}
