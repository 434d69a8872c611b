package io.balsa.raft.internal.node.durability;

import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.port.storage.GroupLogs;
import io.balsa.raft.port.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Syncs a log that many groups share. One sync covers the appends of all their writers, and each writer then learns which of its entries
 * are durable. A failure halts the nodes of all groups.
 */
public final class GroupSync implements Task {
    private record SyncRequest(LogWriter writer, long sequence, long bytes) {
        void done(long syncNanos) {
            writer.syncs().tell(syncNanos);
            writer.durable(sequence, bytes);
        }
    }

    private final GroupLogs logs;
    private final Clock clock;
    private final Runnable wake;
    private final IdleWork idleWork;
    private final Queue<SyncRequest> requests = new ConcurrentLinkedQueue<>();
    private final Set<LogWriter> writers = ConcurrentHashMap.newKeySet();
    private volatile boolean hasFreed;
    /** Used by this task only; a field so that it is allocated once. */
    private final List<SyncRequest> covered = new ArrayList<>();

    /** @param wake signals this task */
    public GroupSync(GroupLogs logs, Clock clock, Runnable wake) {
        this.logs = logs;
        this.clock = clock;
        this.wake = wake;
        this.idleWork = new IdleWork(clock, logs::hasIdleWork);
    }

    /** A writer begins to append. From any thread. */
    void join(LogWriter writer) {
        writers.add(writer);
    }

    /** A writer has ended. From any thread. */
    void leave(LogWriter writer) {
        writers.remove(writer);
    }

    /**
     * Makes what a writer has appended durable. From any thread.
     *
     * @param sequence of the last append
     * @param bytes of all of them since the last request
     */
    void request(LogWriter writer, long sequence, long bytes) {
        requests.offer(new SyncRequest(writer, sequence, bytes));
        wake.run();
    }

    /** Notes that a log needs fewer of its entries. There may be idle work now, even without further appends. From any thread. */
    void freed() {
        hasFreed = true;
        wake.run();
    }

    @Override
    public int doWork() {
        SyncRequest next = requests.poll();
        if (next == null) {
            if (hasFreed) {
                hasFreed = false;
                idleWork.synced();
            }
            return idleWork.nanos() > 0 ? 0 : doIdleWork();
        }
        // Only these are covered for certain. Entries of later requests may have been appended during the sync.
        while (next != null) {
            covered.add(next);
            next = requests.poll();
        }
        int work = covered.size();
        try {
            long beganNanos = clock.nanoTime();
            logs.sync();
            long syncNanos = clock.nanoTime() - beganNanos;
            covered.forEach(request -> request.done(syncNanos));
            idleWork.synced();
        } catch (RuntimeException | Error failure) {
            fail(failure);
        } finally {
            covered.clear();
        }
        return work;
    }

    private int doIdleWork() {
        try {
            logs.idle();
            idleWork.done();
        } catch (RuntimeException | Error failure) {
            fail(failure);
        }
        return 1;
    }

    /** Halts the nodes of all groups that share the log. */
    public void fail(Throwable cause) {
        writers.forEach(writer -> writer.fail(cause));
    }

    @Override
    public long idleNanos() {
        return idleWork.nanos();
    }

    /** Without requests there is only idle work, which can wait. */
    @Override
    public boolean mayWait() {
        return requests.isEmpty();
    }
}
