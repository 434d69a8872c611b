package io.balsa.backends.internal.consul;

import java.util.concurrent.CompletableFuture;
import org.kiwiproject.consul.async.ConsulResponseCallback;
import org.kiwiproject.consul.model.ConsulResponse;

/** The answer to an asynchronous request of Consul's client. Completes on a network thread. */
public final class ConsulAnswer<T> extends CompletableFuture<ConsulResponse<T>> implements ConsulResponseCallback<T> {
    @Override
    public void onComplete(ConsulResponse<T> answer) {
        complete(answer);
    }

    @Override
    public void onFailure(Throwable failure) {
        completeExceptionally(failure);
    }
}
