package io.balsa.raft.storage;

import io.balsa.raft.logging.Log;
import io.balsa.raft.port.DiskState;
import java.io.Flushable;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * One attempt to make a checkpoint. The applier begins it, and another thread finishes it. A failure of the store ends only the attempt, even
 * an {@link Error}: a backup would cause it on one member after another. Used by one thread at a time.
 */
final class CheckpointAttempt {
    private static final Log LOG = Log.of(CheckpointAttempt.class);

    private final DiskState store;
    private final DiskSpace space;
    private final Path files;
    private final CopyGuard guard;
    private final byte[] sessions;
    private Optional<DiskState.View> view = Optional.empty();
    private Exception failure;
    private boolean isCorrupt;

    CheckpointAttempt(DiskState store, StoreDirectory directory, byte[] sessions) {
        this.store = store;
        this.space = directory.space();
        this.files = directory.newCheckpoint();
        this.guard = new CopyGuard(space, files);
        this.sessions = sessions;
    }

    /**
     * Fixes the content, while no command is applied.
     *
     * @param expectedBytes the space that it will probably take
     */
    void begin(long expectedBytes) {
        try {
            space.require(expectedBytes, expectedBytes);
            view = store.checkpointView();
            if (view.isEmpty()) {
                guard.copy(store::checkpoint);
            }
        } catch (Exception | Error e) {
            failure = e instanceof Exception exception ? exception : new ExecutionException(e);
            // At once, since the next command may need the space.
            discard();
        }
    }

    /**
     * Copies, verifies and checksums the files.
     *
     * @param progress called between the steps, and may throw to abort
     */
    CheckpointManifest finish(Flushable progress) throws Exception {
        if (failure != null) {
            throw failure;
        }
        progress.flush();
        if (view.isPresent()) {
            guard.copy(view.get());
            closeView();
            progress.flush();
        }
        try {
            store.verifyCheckpoint(files);
        } catch (Exception e) {
            isCorrupt = true;
            throw e;
        }
        return CheckpointManifest.of(files, sessions, progress);
    }

    Path files() {
        return files;
    }

    /** See {@link CopyGuard#copiedBytes}. */
    long copiedBytes() {
        return guard.copiedBytes();
    }

    boolean isCorrupt() {
        return isCorrupt;
    }

    void discard() {
        StoreDirectory.deleteQuietly(files);
        closeView();
    }

    private void closeView() {
        try {
            if (view.isPresent()) {
                view.get().close();
            }
        } catch (Exception e) {
            LOG.warn("the application's store failed to close its view for {}", files, e);
        }
        view = Optional.empty();
    }
}
