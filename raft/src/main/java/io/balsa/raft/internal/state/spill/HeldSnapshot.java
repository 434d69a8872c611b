package io.balsa.raft.internal.state.spill;

import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.OutputStream;

/** A state that was written during the cut, or the reason why that failed. */
public final class HeldSnapshot implements StateMachine.Snapshot {
    private final long index;
    private final IOException failure;
    private final SpillingOutput bytes;

    /** @param failure null if there is none */
    public HeldSnapshot(long index, SpillingOutput bytes, IOException failure) {
        this.index = index;
        this.bytes = bytes;
        this.failure = failure;
    }

    @Override
    public long index() {
        return index;
    }

    /** Whether the state is so small that {@link #writeTo} certainly writes all of it. */
    public boolean isSmall() {
        return bytes.small().isPresent();
    }

    @Override
    public void writeTo(OutputStream output) throws IOException {
        if (failure != null) {
            throw failure;
        }
        bytes.moveTo(() -> output);
    }

    @Override
    public void close() {
        bytes.release();
    }
}
