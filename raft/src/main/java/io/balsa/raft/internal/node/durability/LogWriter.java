package io.balsa.raft.internal.node.durability;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.core.Entries;
import io.balsa.raft.internal.core.LogReader;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.platform.threads.Signal;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes entries durable. It appends everything that waits and then syncs once, so a slower disk gets larger batches. If groups share the
 * log, {@link GroupSync} does the sync. Every failure halts the node, since after a failed sync the disk may hold anything.
 */
public final class LogWriter implements Task {
    private static final long MAX_APPEND_BYTES = 4L << 20;
    private static final long MAX_SYNC_BYTES = 8L << 20;

    private sealed interface Work {}

    private record Write(Ready.Append append) implements Work {}

    private record Reset(long firstIndex) implements Work {}

    private record Compact(long belowIndex) implements Work {}

    private final LogStorage log;
    private final long maxQueuedBytes;
    private final Signal wakeup;
    private final Signal driver;
    private final Queue<Work> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final IdleWork idleWork;
    private final Optional<GroupSync> groupSync;
    private final SyncWatch syncs;
    private volatile long persistedSequence;
    private volatile Throwable failure;

    /**
     * @param maxQueuedBytes the number of waiting bytes from which on {@link #isFull()}
     * @param wakeup signals this task
     * @param driver signalled when entries became durable
     */
    public LogWriter(LogStorage log, long maxQueuedBytes, Clock clock, Signal wakeup, Signal driver) {
        this(log, maxQueuedBytes, clock, wakeup, driver, Optional.empty());
    }

    /** @param groupSync syncs a shared log; empty if this writer syncs its own */
    public LogWriter(
            LogStorage log,
            long maxQueuedBytes,
            Clock clock,
            Signal wakeup,
            Signal driver,
            Optional<GroupSync> groupSync) {
        this.log = log;
        this.maxQueuedBytes = maxQueuedBytes;
        this.wakeup = wakeup;
        this.driver = driver;
        this.groupSync = groupSync;
        this.syncs = new SyncWatch(clock);
        this.idleWork = new IdleWork(clock, log::hasIdleWork);
    }

    @Override
    public void onStart() {
        groupSync.ifPresent(sync -> sync.join(this));
    }

    @Override
    public void onClose() {
        groupSync.ifPresent(sync -> sync.leave(this));
    }

    /** Adds an append. By the driver only, in the order of the sequence numbers. */
    public void submit(Ready.Append append) {
        queuedBytes.addAndGet(Entries.sizeOf(append.entries()));
        submit(new Write(append));
    }

    /** Replaces the whole log by a snapshot. The next entry has this index. By the driver only. */
    public void reset(long firstIndex) {
        submit(new Reset(firstIndex));
    }

    /** Lets the log delete entries below an index. By the driver only. */
    public void compactBelow(long index) {
        submit(new Compact(index));
    }

    private void submit(Work work) {
        queue.offer(work);
        wakeup.signal();
    }

    /**
     * Whether too many bytes wait for the disk, so that the driver must take no more proposals and no more entries from a leader. The core's
     * limit does not cover this: the other servers may commit entries that this disk has not written.
     */
    public boolean isFull() {
        return queuedBytes.get() >= maxQueuedBytes;
    }

    public long maxQueuedBytes() {
        return maxQueuedBytes;
    }

    /** The bytes of entries that are not durable yet. */
    public long queuedBytes() {
        return queuedBytes.get();
    }

    /** The syncs that covered the appends of this writer. */
    public SyncWatch syncs() {
        return syncs;
    }

    /** For the driver, which may read durable entries. */
    public LogReader reader() {
        return log;
    }

    /** The last append that is durable, 0 before the first. */
    public long persistedSequence() {
        return persistedSequence;
    }

    /** Notes that all entries up to an append are durable. By the thread that synced. */
    void durable(long sequence, long bytes) {
        queuedBytes.addAndGet(-bytes);
        persistedSequence = sequence;
        driver.signal();
    }

    /** Halts the node because the shared log failed for another group. From any thread. */
    void fail(Throwable cause) {
        failure = cause;
        wakeup.signal();
    }

    @Override
    public int doWork() {
        if (failure != null) {
            throw new StorageException(
                    "the log that is shared with other groups failed: " + failure.getMessage(), failure);
        }
        try {
            return workOff();
        } catch (StorageException failed) {
            // The shared log has failed for the other groups too. They might not notice for long, without anything to
            // write.
            groupSync.ifPresent(sync -> sync.fail(failed));
            throw failed;
        }
    }

    private int workOff() {
        Work next = queue.poll();
        if (next == null) {
            return idleNanos() > 0 ? 0 : doIdleWork();
        }
        Batch batch = new Batch();
        long compactBelow = 0;
        int work = 0;
        while (next != null) {
            switch (next) {
                case Write write -> {
                    batch.add(write.append());
                    work += write.append().entries().size();
                }
                case Reset reset -> {
                    batch.appendRun();
                    log.reset(reset.firstIndex());
                }
                case Compact compact -> compactBelow = Math.max(compactBelow, compact.belowIndex());
            }
            work++;
            // The limit makes the writer sync even if entries arrive as fast as it writes them.
            next = batch.drainedBytes < MAX_SYNC_BYTES ? queue.poll() : null;
        }
        batch.finish();
        if (compactBelow > log.firstIndex()) {
            log.truncatePrefix(Math.min(compactBelow, log.lastIndex() + 1));
            groupSync.ifPresent(GroupSync::freed);
        }
        // A further turn would find no work, and wait in the thread's queue behind all busy groups.
        return groupSync.isPresent() && queue.isEmpty() ? 0 : work;
    }

    @Override
    public long idleNanos() {
        return idleWork.nanos();
    }

    /** Without appends there is only idle work, which can wait. */
    @Override
    public boolean mayWait() {
        return queue.isEmpty();
    }

    private int doIdleWork() {
        log.idle();
        idleWork.done();
        return 1;
    }

    /** The entries of one sync, in runs of consecutive ones. */
    private final class Batch {
        private List<LogEntry> run = List.of();
        /** Whether the run is a copy, which may grow. */
        private boolean isOwn;

        private long runBytes;
        private long drainedBytes;
        private long lastSequence;

        void add(Ready.Append append) {
            List<LogEntry> entries = append.entries();
            long bytes = Entries.sizeOf(entries);
            boolean continues = !run.isEmpty()
                    && run.get(run.size() - 1).index() + 1 == entries.get(0).index();
            if (!continues || runBytes + bytes > MAX_APPEND_BYTES) {
                appendRun();
            }
            extendRun(entries);
            runBytes += bytes;
            drainedBytes += bytes;
            lastSequence = append.sequence();
        }

        /** Copies the entries only if a second append follows. */
        private void extendRun(List<LogEntry> entries) {
            if (run.isEmpty()) {
                run = entries;
                isOwn = false;
                return;
            }
            if (!isOwn) {
                run = new ArrayList<>(run);
                isOwn = true;
            }
            run.addAll(entries);
        }

        void appendRun() {
            if (!run.isEmpty()) {
                log.append(run);
                run = List.of();
                runBytes = 0;
            }
        }

        void finish() {
            if (lastSequence == 0) {
                return;
            }
            appendRun();
            if (groupSync.isPresent()) {
                groupSync.get().request(LogWriter.this, lastSequence, drainedBytes);
            } else {
                syncs.sync(log);
                durable(lastSequence, drainedBytes);
                idleWork.synced();
            }
        }
    }
}
