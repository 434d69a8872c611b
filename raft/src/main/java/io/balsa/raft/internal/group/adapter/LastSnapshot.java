package io.balsa.raft.internal.group.adapter;

import io.balsa.raft.internal.group.adapter.SharedStoreCheck.SharedStoreException;
import io.balsa.raft.internal.state.hosted.EmptySnapshotException;
import io.balsa.raft.internal.state.spill.HeldSnapshot;
import io.balsa.raft.internal.state.spill.SpillingOutput;
import io.balsa.raft.port.StateMachine.Snapshot;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Supplier;

/**
 * The snapshot of a member that closes. An application that has never needed one may have stubs for it. So whatever
 * these throw only fails this snapshot, and so does one that may be all that a stub writes.
 */
public final class LastSnapshot implements Snapshot {
    private final Snapshot state;

    private LastSnapshot(Snapshot state) {
        this.state = state;
    }

    /**
     * Cuts the snapshot of a member that closes.
     *
     * @param index the last applied entry
     */
    public static Snapshot cut(long index, Supplier<Snapshot> cut) {
        try {
            Snapshot state = cut.get();
            if (state.index() == index) {
                return new LastSnapshot(state);
            }
            state.close();
            throw new IllegalStateException("it was cut at " + state.index() + " after applying " + index);
        } catch (SharedStoreException proof) {
            throw proof;
        } catch (RuntimeException | Error failure) {
            return HeldSnapshot.failed(index, SpillingOutput.onlySmall(), StateAdapter.notWritten(failure));
        }
    }

    @Override
    public long index() {
        return state.index();
    }

    @Override
    public void writeTo(OutputStream output) throws IOException {
        CountingOutput counted = new CountingOutput(output);
        try {
            state.writeTo(counted);
        } catch (RuntimeException | Error failure) {
            throw StateAdapter.notWritten(failure);
        }
        if (mayBeStub(counted.count)) {
            throw new EmptySnapshotException();
        }
    }

    private boolean mayBeStub(long writtenBytes) {
        if (state instanceof HeldSnapshot held) {
            return held.isAlwaysEmpty();
        }
        return state instanceof StreamedSnapshot streamed ? streamed.isAlwaysEmpty() : writtenBytes == 0;
    }

    @Override
    public long retainedBytes() {
        return state.retainedBytes();
    }

    @Override
    public void close() {
        state.close();
    }

    private static final class CountingOutput extends FilterOutputStream {
        long count;

        CountingOutput(OutputStream target) {
            super(target);
        }

        @Override
        public void write(int value) throws IOException {
            out.write(value);
            count++;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            count += length;
        }
    }
}
