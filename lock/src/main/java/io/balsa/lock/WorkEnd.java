package io.balsa.lock;

import java.util.concurrent.CompletableFuture;

/** The end of the work of one {@code withLock}, which may come after the call has returned a future. Thread-safe. */
final class WorkEnd {
    private final LockScope scope;
    private final CompletableFuture<Void> reached = new CompletableFuture<>();

    /** What the work has returned, if that is still followed, or null. */
    private volatile Object returned;

    /** Whether {@link #isReached} has found the returned future complete, and the locks valid. */
    private volatile boolean wasHeld;

    /** The thread that runs the work, or null if that has not begun or has returned. */
    private volatile Thread worker;

    WorkEnd(LockScope scope) {
        this.scope = scope;
    }

    Thread worker() {
        return worker;
    }

    void setWorker(Thread thread) {
        worker = thread;
    }

    /** Completes when the work no longer needs its locks. */
    CompletableFuture<Void> reached() {
        return reached;
    }

    /** Notes the result of the work, which may be a future. */
    void await(Object value) {
        returned = value;
    }

    /** Notes that the work has finished. A transaction may keep this object, but need not keep the result. */
    void reach() {
        reached.complete(null);
        returned = null;
    }

    /**
     * Whether the work has finished. It also asks the returned future, since that may resume its caller before Balsa
     * hears of it, and the caller may request one of the keys again.
     */
    boolean isReached() {
        if (!reached.isDone() && ReturnedFutures.isDone(returned) && scope.isValid()) {
            wasHeld = true;
            reach();
        }
        return reached.isDone();
    }

    /** Whether the work has returned a future, and has not finished according to {@link #isReached}. */
    boolean awaitsFuture() {
        return returned != null && !isReached();
    }

    /** Whether the locks have lasted as long as the work, which has just finished. */
    boolean wasHeld() {
        // In this order, since the field is set before the release.
        return scope.isValid() || wasHeld;
    }
}
