package io.balsa.raft.internal.platform.pools;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The queue of a pool that a failover needs. The first thread that waits here never times out, so the pool also works
 * while no other can start.
 */
public final class KeptThreadQueue extends LinkedBlockingQueue<Runnable> {
    private final AtomicReference<Thread> kept = new AtomicReference<>();

    public KeptThreadQueue(int capacity) {
        super(capacity);
    }

    @Override
    public Runnable poll(long timeout, TimeUnit unit) throws InterruptedException {
        Thread current = Thread.currentThread();
        Thread keeper = kept.updateAndGet(thread -> thread == null || !thread.isAlive() ? current : thread);
        return keeper.equals(current) ? take() : super.poll(timeout, unit);
    }
}
