package io.balsa.server.http;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends events to one client, as server-sent events. A watch reserves memory before it holds what it will send, by {@link #admit} or {@link
 * #withCapacity}. Neither grants any while the client lags behind, which is the backpressure. Thread-safe.
 */
public interface EventStream {
    /** The id of the last event that the client has got from an earlier stream. */
    Optional<String> lastEventId();

    /**
     * Reserves memory if the client keeps up and there is capacity. Does not block.
     *
     * @return releases the memory; empty if none was reserved
     */
    Optional<Runnable> admit(long bytes);

    /** Completes when the client has caught up, and the memory is set aside for the next call of {@link #admit}. */
    CompletableFuture<Void> whenReady(long bytes);

    /**
     * Blocks until the client has caught up and there is capacity, and holds the memory while the work runs.
     *
     * @throws RuntimeException of the work, or if the stream is closed first
     */
    <T> T withCapacity(long bytes, Supplier<T> work);

    /**
     * Queues an event. A client that does not read is disconnected.
     *
     * @param id the client sends it back after its connection was lost, to go on after this event
     * @param kind the name of the event
     */
    void send(String id, String kind, Map<String, ?> data);

    /** Moves the client's last event id with a later heartbeat, unless an event comes first. */
    default void advance(String id) {}

    /**
     * Prepares an event whose last field is an array that is sent in pages. Nothing is sent before the first page.
     *
     * @param fields at least one, which come before the array
     */
    PagedEvent sendInPages(String id, String kind, Map<String, ?> fields, String arrayName);

    /** Ends the stream with the reason. Within a {@link PagedEvent} it closes the connection, so that the client discards the event. */
    void fail(Throwable cause);

    /** An event that is sent in pages. For one thread. */
    interface PagedEvent {
        /** Queues the next items of the array. */
        void add(List<?> items, boolean isLast);

        /** Whether a page was added, so that the event can't be started again on this stream. */
        boolean isBegun();
    }
}
