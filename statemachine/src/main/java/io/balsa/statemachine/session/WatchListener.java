package io.balsa.statemachine.session;

import io.balsa.raft.client.RequestException;

/** What the listeners of all watches have in common: how a watch fails. */
public interface WatchListener {
    /**
     * Whether the watch waits while its user has no right to read. That is the default, since an administrator can give the right at any
     * time. Otherwise {@link #onEnd} gets an {@link io.balsa.raft.client.AccessDeniedException}. Called once, when the watch begins.
     */
    default boolean waitsForRight() {
        return true;
    }

    /**
     * Whether the watch goes on after another method of this listener has thrown. That is the default: the watch logs
     * the failure, backs off for 100 ms to 10 s, and delivers the whole state again. Otherwise {@link #onEnd} gets the
     * failure.
     */
    default boolean resumesAfter(Throwable failure) {
        return true;
    }

    /**
     * Called when the watch has failed, and after that no other method is called. Not called if the watch is closed.
     *
     * @param cause the session was closed, the cluster refused the request ({@link InvalidRequestException}), which servers of an older
     *     version do, the watched data does not fit into the heap (the same exception), or this listener
     *     threw the cause of this exception and {@link #resumesAfter} returned false
     */
    default void onEnd(RequestException cause) {}
}
