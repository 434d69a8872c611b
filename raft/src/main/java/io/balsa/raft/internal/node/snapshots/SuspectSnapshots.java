package io.balsa.raft.internal.node.snapshots;

import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.state.hosted.SuspectSnapshotException;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Passes a {@linkplain SuspectSnapshotException suspect snapshot} from the {@link SnapshotWriter} to a backup that
 * waits in {@link SnapshotParts}. It is never published, so no restart and no follower reads it. Thread-safe.
 */
public final class SuspectSnapshots {
    /** A client asks for the warning right after the first chunk, so only the latest ones are needed. */
    private static final int MAX_WARNINGS = 16;

    /** Whether a backup waits, and no snapshot was offered since it last asked. Written under the monitor. */
    private volatile boolean isWanted;

    // Both are guarded by this.
    private Optional<SnapshotStorage.Source> offered = Optional.empty();
    private final NavigableMap<Long, String> warnings = new TreeMap<>();

    /** Asks for the next snapshot, if that turns out to be suspect. */
    public synchronized void request() {
        isWanted = true;
    }

    boolean isWanted() {
        return isWanted;
    }

    /** Returns a snapshot that no backup takes any more, which the caller must close. */
    synchronized Optional<SnapshotStorage.Source> offer(SnapshotStorage.Source snapshot, String warning) {
        if (!isWanted) {
            return Optional.of(snapshot);
        }
        warnings.put(snapshot.description().metadata().index(), warning);
        if (warnings.size() > MAX_WARNINGS) {
            warnings.pollFirstEntry();
        }
        Optional<SnapshotStorage.Source> older = take();
        offered = Optional.of(snapshot);
        return older;
    }

    /** Ends the request. The caller must close the result. */
    public synchronized Optional<SnapshotStorage.Source> take() {
        Optional<SnapshotStorage.Source> taken = offered;
        offered = Optional.empty();
        isWanted = false;
        return taken;
    }

    /** The same, but leaves the request open until there is a snapshot. */
    public synchronized Optional<SnapshotStorage.Source> poll() {
        return offered.isPresent() ? take() : Optional.empty();
    }

    /** Why the snapshot at this index is suspect, if a backup has got such a one lately. */
    public synchronized Optional<String> warningAt(long index) {
        return Optional.ofNullable(warnings.get(index));
    }
}
