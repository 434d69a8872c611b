package io.balsa.discovery;

import io.balsa.raft.client.RequestException;

/** Receives the updates of one watch, one after the other. It may block: changes wait, and other watches continue. */
@FunctionalInterface
public interface UpdateListener {
    /** Handles the next update. */
    void onUpdate(ServiceUpdate update);

    /**
     * Whether the watch goes on after {@link #onUpdate} has thrown. That is the default: the watch logs the failure,
     * backs off for 100 ms to 10 s, and delivers the whole list again. Otherwise {@link #onEnd} gets the failure.
     */
    default boolean resumesAfter(Throwable failure) {
        return true;
    }

    /**
     * The watch failed, and this is the last call. Not called when the application closes the watch.
     *
     * @param cause the registry refused the request for good, the discovery was closed, or {@link #resumesAfter}
     *     returned false
     */
    default void onEnd(RequestException cause) {}
}
