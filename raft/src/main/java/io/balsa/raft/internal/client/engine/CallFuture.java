package io.balsa.raft.internal.client.engine;

import java.util.concurrent.CompletableFuture;

/** The future that the caller gets. It refers to its call, so that the caller can end the call early. */
final class CallFuture<T> extends CompletableFuture<T> {
    private final Call<T> call;

    CallFuture(Call<T> call) {
        this.call = call;
    }

    /** The call of a future that a client has returned. */
    static Call<?> callOf(CompletableFuture<?> future) {
        if (!(future instanceof CallFuture<?> ofCall)) {
            throw new IllegalArgumentException(
                    "this future was not returned by a client, but derived from one that was");
        }
        return ofCall.call;
    }
}
