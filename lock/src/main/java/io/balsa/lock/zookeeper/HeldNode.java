package io.balsa.lock.zookeeper;

import io.balsa.statemachine.session.Registration;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The first node of a queue. Its owner holds the lock while the session is certainly alive. Thread-safe. */
final class HeldNode implements LockSession.Member {
    private final QueueNode node;
    private final LockSession session;
    private final Set<Runnable> listeners = new LinkedHashSet<>();
    private boolean over;
    private boolean lost;

    HeldNode(QueueNode node, LockSession session) {
        this.node = node;
        this.session = session;
    }

    /** The path of the node, which is the id of this holding. */
    String path() {
        return node.place().path();
    }

    /** The id of the transaction that created the node. */
    long token() {
        return node.place().token();
    }

    synchronized boolean isOver() {
        return over;
    }

    Duration remaining() {
        return isOver() ? Duration.ZERO : session.remaining();
    }

    /** Calls a listener when the lock is lost, or at once if it is lost already. */
    Registration onEnd(Runnable listener) {
        synchronized (this) {
            if (!over) {
                listeners.add(listener);
                return () -> forget(listener);
            }
        }
        listener.run();
        return () -> {};
    }

    private synchronized void forget(Runnable listener) {
        listeners.remove(listener);
    }

    /** Calls a listener when the node is deleted or its session is over. */
    void whenGone(Runnable listener) {
        node.whenGone(listener);
    }

    @Override
    public void sessionEnded(String reason) {
        end();
    }

    /** Ends the holding as lost, and deletes the node if it still exists. */
    void end() {
        List<Runnable> told;
        synchronized (this) {
            if (over) {
                return;
            }
            over = true;
            lost = true;
            told = List.copyOf(listeners);
            listeners.clear();
        }
        session.leave(this);
        told.forEach(Runnable::run);
        discard();
    }

    /**
     * Releases the holding. A repeated call has the same result, because the caller may have missed the first one.
     *
     * @return false if the lock was already lost
     */
    CompletableFuture<Boolean> release() {
        synchronized (this) {
            if (lost) {
                return CompletableFuture.completedFuture(false);
            }
            over = true;
            listeners.clear();
        }
        session.leave(this);
        return node.remove();
    }

    // The deletion is repeated in the background.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void discard() {
        node.remove();
    }
}
