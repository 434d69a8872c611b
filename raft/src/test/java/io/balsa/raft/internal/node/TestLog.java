package io.balsa.raft.internal.node;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.port.storage.LogStorage;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** A log in memory. Syncs can be counted, delayed or made to fail. Keeps its content when it is closed. */
public class TestLog implements LogStorage {
    private final MemoryLogStorage entries = new MemoryLogStorage();
    private final AtomicInteger syncs = new AtomicInteger();
    private volatile RuntimeException syncFailure;
    private volatile CountDownLatch gate = new CountDownLatch(0);
    private volatile CountDownLatch atGate = new CountDownLatch(0);
    private volatile long syncedIndex;
    private volatile boolean closed;
    private volatile boolean leavesIdleWork;
    private volatile boolean hasIdleWork;
    private volatile int idles;
    private volatile long bytesPerEntry = LogEntry.OVERHEAD_BYTES;

    /** Sets the space that each entry takes, whatever its payload. */
    public void setBytesPerEntry(long value) {
        bytesPerEntry = value;
    }

    @Override
    public long sizeInBytes(long fromIndex, long toIndex) {
        return Math.max(0, Math.min(toIndex, lastIndex()) - Math.max(fromIndex, firstIndex()) + 1) * bytesPerEntry;
    }

    /** From now on a sync waits for {@link #openGate}. */
    synchronized void closeGate() {
        gate = new CountDownLatch(1);
        atGate = new CountDownLatch(1);
    }

    void openGate() {
        gate.countDown();
    }

    /** Waits until a sync stands before the closed gate. */
    void awaitSyncAtGate() throws InterruptedException {
        atGate.await();
    }

    void failSyncsWith(RuntimeException failure) {
        syncFailure = failure;
    }

    /** From now on each sync leaves something for later. */
    public void leaveIdleWork() {
        leavesIdleWork = true;
    }

    /** How often what was left for later was done. */
    public int idles() {
        return idles;
    }

    @Override
    public boolean hasIdleWork() {
        return hasIdleWork;
    }

    @Override
    public synchronized void idle() {
        hasIdleWork = false;
        idles++;
    }

    public int syncs() {
        return syncs.get();
    }

    long syncedIndex() {
        return syncedIndex;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void append(List<LogEntry> appended) {
        entries.append(appended);
    }

    @Override
    public void truncatePrefix(long firstIndexToKeep) {
        entries.truncatePrefix(firstIndexToKeep);
    }

    @Override
    public void reset(long firstIndex) {
        entries.reset(firstIndex);
    }

    @Override
    public void sync() {
        atGate.countDown();
        try {
            gate.await();
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
        syncs.incrementAndGet();
        if (syncFailure != null) {
            throw syncFailure;
        }
        syncedIndex = lastIndex();
        hasIdleWork = leavesIdleWork;
    }

    @Override
    public long firstIndex() {
        return entries.firstIndex();
    }

    @Override
    public long lastIndex() {
        return entries.lastIndex();
    }

    @Override
    public long termAt(long index) {
        return entries.termAt(index);
    }

    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, long maxBytes) {
        return entries.read(fromIndex, toIndex, maxBytes);
    }

    @Override
    public void close() {
        closed = true;
    }
}
