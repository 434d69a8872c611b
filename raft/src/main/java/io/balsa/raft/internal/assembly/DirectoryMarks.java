package io.balsa.raft.internal.assembly;

import io.balsa.raft.adapter.DataDirectoryException;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.peers.Lineage;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Adds a mark to the data directory of a running node once a minute if its log has grown, and announces the mark to the
 * other servers. They can then recognize an old copy of the directory, even one that was made while the node was
 * running.
 */
public final class DirectoryMarks implements FallibleTask, AutoCloseable {
    private static final Log LOG = Log.of(DirectoryMarks.class);
    private static final long PERIOD_SECONDS = 60;
    private static final long LONGEST_WRITE_SECONDS = 5;

    private final ScheduledExecutorService thread;
    private final DataDirectory directory;
    private final LongSupplier lastIndex;
    private final Consumer<Lineage> onMarked;
    private long markedIndex;

    private volatile Optional<String> lastFailure = Optional.empty();

    private DirectoryMarks(NodeId id, DataDirectory directory, LongSupplier lastIndex, Consumer<Lineage> onMarked) {
        this.directory = directory;
        this.lastIndex = lastIndex;
        this.onMarked = onMarked;
        this.markedIndex = lastIndex.getAsLong();
        this.thread = new SchedulingPool("balsa-marks-" + id);
    }

    /**
     * Starts to add marks.
     *
     * @param lastIndex returns the last index of the node's log
     * @param onMarked receives each mark once it is durable
     */
    // The task runs until this object is closed, and nothing needs its future.
    @SuppressWarnings("FutureReturnValueIgnored")
    public static DirectoryMarks begin(
            NodeId id, DataDirectory directory, LongSupplier lastIndex, Consumer<Lineage> onMarked) {
        DirectoryMarks marks = new DirectoryMarks(id, directory, lastIndex, onMarked);
        // Nodes that started at the same time, perhaps on one disk, should not write at the same time.
        long firstSeconds = ThreadLocalRandom.current().nextLong(1, PERIOD_SECONDS + 1);
        marks.thread.scheduleWithFixedDelay(marks::markIfGrown, firstSeconds, PERIOD_SECONDS, TimeUnit.SECONDS);
        return marks;
    }

    void markIfGrown() {
        long index = lastIndex.getAsLong();
        if (index == markedIndex) {
            return;
        }
        try {
            onMarked.accept(directory.addMark());
            markedIndex = index;
            lastFailure = Optional.empty();
        } catch (DataDirectoryException e) {
            // The previous mark remains valid. If the disk accepts no writes at all, the node halts because of its log.
            LOG.warn("could not mark the data directory: {}", e.getMessage());
            lastFailure = Optional.of("can't mark its data directory: " + e.getMessage() + "; check its disk");
        }
    }

    @Override
    public Optional<String> failure() {
        return lastFailure;
    }

    /** Waits for a mark that is being written, because the caller unlocks the directory next. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(LONGEST_WRITE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("a mark of the data directory is still being written");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
