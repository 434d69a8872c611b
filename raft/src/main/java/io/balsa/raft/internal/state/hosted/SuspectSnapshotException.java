package io.balsa.raft.internal.state.hosted;

import java.io.IOException;
import java.util.function.Consumer;

/**
 * A snapshot has all that its state has written, but the state may be unable to read it. That is no proof, so the
 * snapshot may still be a backup, although it must not replace the log.
 */
public final class SuspectSnapshotException extends IOException {
    private static final long serialVersionUID = 1;

    /**
     * No argument could carry this: an application's state machine may stand between the node and the state, and write
     * bytes of its own after those of the state.
     */
    private static final ScopedValue<Consumer<SuspectSnapshotException>> LISTENER = ScopedValue.newInstance();

    private final String reason;

    public SuspectSnapshotException(String reason) {
        super("the log is kept, since the state may not be read back: " + reason);
        this.reason = reason;
    }

    /** What the state has done, and how its author can avoid that. */
    public String reason() {
        return reason;
    }

    /** Cuts or writes a snapshot to its end, even if it is suspect. The listener must then prevent its publication. */
    public static <T, X extends Throwable> T reportedTo(
            Consumer<SuspectSnapshotException> listener, ScopedValue.CallableOp<T, X> work) throws X {
        return ScopedValue.where(LISTENER, listener).call(work);
    }

    /** After the state's last byte, notifies the listener of {@link #reportedTo}, or throws this if there is none. */
    public void report() throws SuspectSnapshotException {
        if (!LISTENER.isBound()) {
            throw this;
        }
        LISTENER.get().accept(this);
    }
}
