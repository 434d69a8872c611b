package io.balsa.lock;

import io.balsa.lock.internal.observers.EnclosingTransactions.Share;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that the caller's transaction keeps, as a later call sees it. Its release gives up only that call's share.
 */
final class SharedLease extends ForwardingLease {
    private final Share share;

    SharedLease(Share share) {
        super(share.lease());
        this.share = share;
    }

    @Override
    public CompletableFuture<Boolean> releaseAsync() {
        boolean wasHeld = isValid();
        return share.release().get().thenApply(released -> wasHeld);
    }

    @Override
    public boolean release() {
        return releaseAsync().join();
    }

    @Override
    public void close() {
        release();
    }
}
