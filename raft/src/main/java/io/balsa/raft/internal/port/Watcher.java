package io.balsa.raft.internal.port;

import io.balsa.raft.port.ClientResponse;
import java.util.function.BooleanSupplier;

/**
 * Gets the answers to a query that a server keeps; see {@link ClientRequest.Read#watcher}. The sender of a request makes one for this
 * request alone. Each part that passes the request on over a connection puts its own in its place. Thread-safe.
 */
public abstract class Watcher {
    /** Of a read that is answered once. */
    public static final Watcher NONE = new Watcher() {
        @Override
        public boolean take(ClientResponse.Answer answer) {
            return false;
        }
    };

    // Guarded by this.
    private Runnable atEnd = () -> {};
    private boolean hasEnded;

    /**
     * Takes an answer that is not the last one. Called in the order of the answers, on a thread of the node or of the network, so it must not
     * block.
     *
     * @return false if the watcher has no room for the answer, or wants no more. Then the server forgets the query, and responds with
     *     {@link ClientResponse.ReadTimedOut}
     */
    public abstract boolean take(ClientResponse.Answer answer);

    /** Tells the server to forget the query. It responds if it has not yet. */
    public final void end() {
        Runnable action;
        synchronized (this) {
            if (hasEnded) {
                return;
            }
            hasEnded = true;
            action = atEnd;
        }
        action.run();
    }

    /** Sets what {@link #end} runs, for the one part that keeps the query. Runs it at once after the end. Does nothing for {@link #NONE}. */
    public final void whenEnded(Runnable action) {
        if (this == NONE) {
            return;
        }
        synchronized (this) {
            atEnd = action;
            if (!hasEnded) {
                return;
            }
        }
        action.run();
    }

    /** This watcher while a condition holds. It ends with the first answer after that. */
    public final Watcher whilst(BooleanSupplier condition) {
        Watcher all = this;
        if (all == NONE) {
            return NONE;
        }
        Watcher some = new Watcher() {
            @Override
            public boolean take(ClientResponse.Answer answer) {
                return condition.getAsBoolean() && all.take(answer);
            }
        };
        all.whenEnded(some::end);
        return some;
    }
}
