package io.balsa.raft.internal.storage.store;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.storage.files.DiskSpace;
import io.balsa.raft.internal.storage.files.RunningCopy;
import io.balsa.raft.port.DiskState;
import java.io.Flushable;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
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
    private final StoreDirectory directory;
    private final byte[] sessions;
    private final CheckpointProblems problems;
    private Optional<DiskState.View> view = Optional.empty();
    private long maxBytes;
    private long claimedBytes;
    private long copiedBytes;
    private Exception failure;
    private boolean isCorrupt;

    CheckpointAttempt(DiskState store, StoreDirectory directory, byte[] sessions, CheckpointProblems problems) {
        this.problems = problems;
        this.store = store;
        this.space = directory.space();
        this.files = directory.newCheckpoint();
        this.directory = directory;
        this.sessions = sessions;
    }

    /** Fixes the content, while no command is applied. It fails at once only if the store or an earlier attempt has shown that it can't fit. */
    void begin() {
        try {
            OptionalLong stated = store.checkpointBytes();
            maxBytes = Math.max(0, stated.orElseGet(() -> DiskSpace.sizeOf(directory.store())));
            long bytes = stated.isPresent() ? maxBytes : Math.min(problems.insufficientBytes(), maxBytes);
            space.claim(bytes);
            claimedBytes = bytes;
            view = store.checkpointView();
            if (view.isEmpty()) {
                copy(store::checkpoint);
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
            copy(view.get());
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

    private void copy(DiskState.View source) throws Exception {
        RunningCopy.awaitSpace();
        RunningCopy running = RunningCopy.begin(space, files, maxBytes);
        try {
            source.checkpoint(files);
            releaseSpace();
            copiedBytes = running.takenBytes(directory.store());
            space.require(copiedBytes, 0);
            return;
        } catch (Exception | Error e) {
            boolean lacksSpace = DiskSpace.isShortage(e) || running.hasTakenReserve();
            if (lacksSpace) {
                running.overflowed();
                problems.ranOutOfSpace(copiedBytes > 0 ? copiedBytes : running.usableAtStart());
            }
            StoreDirectory.deleteQuietly(files);
            boolean hasFreed = lacksSpace && space.spare().free(space.neededFor(maxBytes));
            // A view is copied only once, so it is the next attempt that gets the space.
            if (!hasFreed || view.isPresent()) {
                throw e;
            }
        } finally {
            running.finish();
        }
        copy(source);
    }

    private void releaseSpace() {
        space.release(claimedBytes);
        claimedBytes = 0;
    }

    Path files() {
        return files;
    }

    /** The space that the checkpoint takes, without its hard links. */
    long copiedBytes() {
        return copiedBytes;
    }

    boolean isCorrupt() {
        return isCorrupt;
    }

    void discard() {
        StoreDirectory.deleteQuietly(files);
        releaseSpace();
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
