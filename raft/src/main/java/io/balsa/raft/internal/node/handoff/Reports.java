package io.balsa.raft.internal.node.handoff;

import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.platform.threads.Signal;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Passes reports of a node's other tasks to the driver, which gives them to the core. It needs no limit: each report answers a request of
 * the driver, or tells of the one snapshot that is written at a time.
 */
public final class Reports {
    private final Queue<Input> queue = new ConcurrentLinkedQueue<>();
    private final Signal driver;
    private final AtomicBoolean isTrimRequested = new AtomicBoolean();

    public Reports(Signal driver) {
        this.driver = driver;
    }

    /** Adds a report. From any thread. */
    public void add(Input report) {
        queue.offer(report);
        driver.signal();
    }

    /** Reports that the host needs the memory of the cached entries. From any thread. */
    public void requestTrim() {
        isTrimRequested.set(true);
        driver.signal();
    }

    public boolean takeTrimRequest() {
        return isTrimRequested.get() && isTrimRequested.getAndSet(false);
    }

    /** Removes the next report; null if there is none. For the driver only. */
    public Input poll() {
        return queue.poll();
    }
}
