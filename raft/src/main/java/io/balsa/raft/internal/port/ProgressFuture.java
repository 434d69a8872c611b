package io.balsa.raft.internal.port;

import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.CompletableFuture;

/**
 * A future of {@link RaftService#submit} that reports when the server is executing its request. That distinguishes a slow query, which a retry
 * would only run again, from a server that is frozen, or stuck in other work. A derived future reports nothing. Internal, and thread-safe.
 */
public class ProgressFuture extends CompletableFuture<ClientResponse> {
    private volatile Runnable listener;

    public ProgressFuture() {}

    /** Sets the only listener, which must not block. */
    public final void onProgress(Runnable newListener) {
        listener = newListener;
    }

    /** Reports that the request is still being executed. Reports are periodic, so one without a listener is dropped. */
    public final void reportProgress() {
        Runnable current = listener;
        if (current != null && !isDone()) {
            current.run();
        }
    }
}
