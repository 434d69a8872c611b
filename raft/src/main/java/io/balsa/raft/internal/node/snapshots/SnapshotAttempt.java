package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.SnapshotTarget;
import io.balsa.raft.internal.state.hosted.SuspectSnapshotException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/** One unpublished snapshot, which is opened in the storage on first use. The applier has it during the cut, and the {@link SnapshotWriter} afterwards. */
final class SnapshotAttempt implements SnapshotTarget, AutoCloseable {
    private static final long POLL_MILLIS = 10;

    final SnapshotMetadata metadata;

    private final SnapshotStorage storage;
    private final Executor applier;
    private final BooleanSupplier isUnwanted;
    private final BooleanSupplier isLast;

    /** Null until it is opened. */
    private SnapshotStorage.Writing writing;

    private OutputStream output;

    private Optional<SuspectSnapshotException> suspicion = Optional.empty();

    private Optional<Action> check = Optional.empty();

    private volatile boolean isChecking;

    /** @param isUnwanted whether the node stops, or the snapshot is cancelled */
    SnapshotAttempt(
            SnapshotStorage storage,
            SnapshotMetadata metadata,
            Executor applier,
            BooleanSupplier isUnwanted,
            BooleanSupplier isLast) {
        this.isLast = isLast;
        this.storage = storage;
        this.metadata = metadata;
        this.applier = applier;
        this.isUnwanted = isUnwanted;
    }

    @Override
    public OutputStream output() {
        OutputStream opened = open();
        writing.deferSyncs();
        return opened;
    }

    /** The stream for the writer, for which no command waits. */
    OutputStream open() {
        if (writing == null) {
            writing = storage.write(metadata);
            output = new FilterOutputStream(writing.output()) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    requireWanted();
                    out.write(bytes, offset, length);
                }
            };
        }
        return output;
    }

    @Override
    public void runBetweenEntries(Action action) throws IOException {
        CompletableFuture<Void> task = new CompletableFuture<>();
        applier.execute(() -> {
            // An unchecked exception halts the applier, before it serves another read.
            try {
                if (!task.isDone()) {
                    action.run();
                    task.complete(null);
                }
            } catch (IOException failure) {
                task.completeExceptionally(failure);
            }
        });
        try {
            while (true) {
                try {
                    task.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                    return;
                } catch (TimeoutException pending) {
                    // The applier may have stopped, or wait for this snapshot to close before it installs another.
                    requireWanted();
                }
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the snapshot's thread was interrupted", e);
        } finally {
            task.cancel(false);
        }
    }

    @Override
    public void checkBeforePublishing(Action action) {
        check = Optional.of(action);
    }

    void check() throws IOException {
        if (check.isPresent()) {
            isChecking = true;
            try {
                check.get().run();
            } finally {
                isChecking = false;
            }
        }
    }

    /** From any thread. */
    boolean isChecking() {
        return isChecking;
    }

    @Override
    public InputStream readBack() throws IOException {
        return writing.readBack();
    }

    @Override
    public boolean isLast() {
        return isLast.getAsBoolean();
    }

    @Override
    public boolean isUnwanted() {
        return isUnwanted.getAsBoolean();
    }

    private void requireWanted() throws InterruptedIOException {
        if (isUnwanted()) {
            throw new InterruptedIOException("the snapshot is no longer needed");
        }
    }

    /** Runs the cut or the writing of this snapshot, and notes if the state finds it suspect. */
    <T, X extends Throwable> T watch(ScopedValue.CallableOp<T, X> work) throws X {
        return SuspectSnapshotException.reportedTo(found -> suspicion = Optional.of(found), work);
    }

    Optional<SuspectSnapshotException> suspicion() {
        return suspicion;
    }

    void publish() throws IOException {
        writing.publish();
    }

    SnapshotStorage.Source openUnpublished() throws IOException {
        return writing.openUnpublished();
    }

    /** Deletes the snapshot unless it was published. */
    @Override
    public void close() {
        SnapshotStorage.Writing open = writing;
        writing = null;
        if (open != null) {
            open.close();
        }
    }
}
