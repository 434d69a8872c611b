package io.balsa.raft.internal.group.trial;

import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.group.layer.WrittenSnapshot;
import io.balsa.raft.internal.port.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Optional;

/**
 * One trial. It runs the application's constructors and comparators, which may hang, so it has a thread of its own that
 * the node can leave behind. It stops at its next read once the caller closes the snapshot.
 */
final class ReadBack {
    sealed interface Outcome {}

    record Exact() implements Outcome {}

    /** The snapshot does not come back as it was written. */
    record Failed(Throwable cause) implements Outcome {}

    /** The heap had no capacity for the copy, which says nothing about the snapshot. */
    record NoHeap() implements Outcome {}

    /** The storage has failed, which says nothing about the state. */
    record NoInput(IOException cause) implements Outcome {}

    /** A full heap could not allocate it. */
    private static final NoHeap NO_HEAP = new NoHeap();

    private final WrittenSnapshot written;
    private final InputStream snapshot;
    private final long reserveBytes;

    /** Null if the JVM could not start it. */
    private Thread thread;

    /** Written by the thread, and read after its end. It stays as it is if even the verdict finds no heap. */
    private Outcome outcome = NO_HEAP;

    private ReadBack(WrittenSnapshot written, InputStream snapshot, long reserveBytes) {
        this.written = written;
        this.snapshot = snapshot;
        this.reserveBytes = reserveBytes;
    }

    static ReadBack start(WrittenSnapshot written, InputStream snapshot, long reserveBytes, String threadName) {
        ReadBack trial = new ReadBack(written, snapshot, reserveBytes);
        try {
            Thread thread = DaemonThreads.create(threadName, trial::run);
            thread.start();
            trial.thread = thread;
        } catch (OutOfMemoryError | InternalError _) {
            // Without a thread, the outcome is that of a full heap.
        }
        return trial;
    }

    /** Empty if the trial is still running after this time. */
    Optional<Outcome> await(Duration timeout) throws InterruptedException {
        return thread == null || thread.join(timeout) ? Optional.of(outcome) : Optional.empty();
    }

    private void run() {
        try {
            HeapReserve reserve = new HeapReserve(reserveBytes);
            outcome = read(new Input(reserve));
            reserve.release();
        } catch (OutOfMemoryError | InternalError _) {
            // The copy is garbage by now.
        }
    }

    private Outcome read(Input input) {
        try {
            written.readBack(input);
            // The storage checks the whole snapshot at its end.
            input.hasCopy = false;
            input.transferTo(OutputStream.nullOutputStream());
            return new Exact();
        } catch (IOException | RuntimeException | Error failure) {
            if (input.stop != null) {
                return input.stop;
            }
            return FullHeap.caused(failure) ? NO_HEAP : new Failed(failure);
        }
    }

    /** Remembers why it has stopped the trial, since the reader may wrap or replace its exceptions. */
    private final class Input extends InputStream {
        private final HeapReserve reserve;

        /** Null while it works. */
        Outcome stop;

        /** Once the copy is garbage, a heap that was full in between no longer matters. */
        boolean hasCopy = true;

        Input(HeapReserve reserve) {
            this.reserve = reserve;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (hasCopy && reserve.isSpent()) {
                stop = NO_HEAP;
                throw new IOException("the heap is full");
            }
            try {
                return snapshot.read(bytes, offset, length);
            } catch (IOException | RuntimeException failure) {
                IOException cause = failure instanceof IOException io ? io : new IOException(failure);
                stop = new NoInput(cause);
                throw cause;
            }
        }
    }
}
