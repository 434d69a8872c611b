package io.balsa.raft.internal.state.spill;

import io.balsa.raft.port.StateMachine;
import java.io.IOException;
import java.io.OutputStream;

/** A state that was written during the cut, or the reason why that failed. */
public final class HeldSnapshot implements StateMachine.Snapshot {
    private final long index;
    private final IOException failure;
    private final SpillingOutput bytes;
    private final boolean isAlwaysEmpty;
    private final Check check;

    /** Runs once all bytes are written. */
    public interface Check {
        void run() throws IOException;
    }

    /** @param failure null if there is none */
    private HeldSnapshot(long index, SpillingOutput bytes, IOException failure, boolean isAlwaysEmpty, Check check) {
        this.index = index;
        this.bytes = bytes;
        this.failure = failure;
        this.isAlwaysEmpty = isAlwaysEmpty;
        this.check = check;
    }

    public static HeldSnapshot of(long index, SpillingOutput bytes, boolean isAlwaysEmpty) {
        return new HeldSnapshot(index, bytes, null, isAlwaysEmpty, () -> {});
    }

    public static HeldSnapshot checkedAfterwards(long index, SpillingOutput bytes, Check check) {
        return new HeldSnapshot(index, bytes, null, false, check);
    }

    /** A snapshot that throws its failure when it is written. Closing it releases the bytes. */
    public static HeldSnapshot failed(long index, SpillingOutput bytes, IOException failure) {
        return new HeldSnapshot(index, bytes, failure, false, () -> {});
    }

    @Override
    public long index() {
        return index;
    }

    /** Whether the state has never been seen to write anything but the empty state. */
    public boolean isAlwaysEmpty() {
        return isAlwaysEmpty;
    }

    @Override
    public void writeTo(OutputStream output) throws IOException {
        if (failure != null) {
            throw failure;
        }
        bytes.moveTo(() -> output);
        check.run();
    }

    @Override
    public void close() {
        bytes.release();
    }
}
