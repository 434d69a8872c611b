package io.balsa.raft.internal.group.adapter;

import io.balsa.raft.CopyOnWriteState;
import io.balsa.raft.internal.state.hosted.SuspectSnapshotException;
import io.balsa.raft.internal.state.spill.HeldBytes;
import io.balsa.raft.internal.state.spill.SpillingOutput;
import io.balsa.raft.port.StateMachine;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/** The view of a {@link CopyOnWriteState} as a snapshot. */
public final class StreamedSnapshot implements StateMachine.Snapshot {
    private static final int BUFFER_BYTES = 64 << 10;

    private final long index;
    private final CopyOnWriteState.View view;
    private final Check check;

    /** Set by {@link #writeTo}, and read by its caller. */
    private boolean isAlwaysEmpty;

    /** Checks a state before its snapshot is published. */
    interface Check {
        /**
         * Throws if the snapshot must not replace the log.
         *
         * @param small the snapshot, unless it is large
         * @return see {@link EmptyState#noteWritten}
         */
        boolean accept(Optional<HeldBytes> small) throws IOException;
    }

    StreamedSnapshot(long index, CopyOnWriteState.View view, Check check) {
        this.index = index;
        this.view = view;
        this.check = check;
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public void writeTo(OutputStream output) throws IOException {
        HeldBytes start = new HeldBytes();
        OutputStream both = new OutputStream() {
            @Override
            public void write(int each) throws IOException {
                write(new byte[] {(byte) each}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                start.write(bytes, offset, (int) Math.min(length, SpillingOutput.SMALL_BYTES + 1 - start.size()));
                output.write(bytes, offset, length);
            }
        };
        DataOutputStream data = new DataOutputStream(new BufferedOutputStream(both, BUFFER_BYTES));
        view.writeState(data);
        data.flush();
        try {
            isAlwaysEmpty =
                    check.accept(Optional.of(start).filter(bytes -> bytes.size() <= SpillingOutput.SMALL_BYTES));
        } catch (SuspectSnapshotException suspicion) {
            suspicion.report();
        }
    }

    /** Whether the state has never been seen to write anything but the empty state. Known once this is written. */
    boolean isAlwaysEmpty() {
        return isAlwaysEmpty;
    }

    @Override
    public void close() {
        // The view needs no closing.
    }
}
