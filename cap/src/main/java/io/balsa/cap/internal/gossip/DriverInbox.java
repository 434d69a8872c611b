package io.balsa.cap.internal.gossip;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The work that waits for the driver's thread. Requests of the application and messages of other nodes have bounds of their own, so that
 * neither crowds out the other.
 */
public final class DriverInbox {
    private static final int MAX_REQUESTS = 16_384;
    /** The heap of a waiting message besides its bytes. */
    private static final int OVERHEAD_BYTES = 96;

    private final MapMemory memory;
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong messageBytes = new AtomicLong();
    private volatile boolean isClosed;

    public DriverInbox(MapMemory memory) {
        this.memory = memory;
    }

    /** Takes a request of the application; false if too many wait. */
    boolean request(Runnable request) {
        if (requests.incrementAndGet() > MAX_REQUESTS) {
            requests.decrementAndGet();
            return false;
        }
        return add(() -> {
            requests.decrementAndGet();
            request.run();
        });
    }

    /** Takes a message of another node; false if too much waits. */
    public boolean message(Runnable message, int length) {
        long bytes = (long) length + OVERHEAD_BYTES;
        if (messageBytes.addAndGet(bytes) > memory.maxMessageBytes()) {
            messageBytes.addAndGet(-bytes);
            return false;
        }
        memory.add(bytes);
        return add(() -> {
            messageBytes.addAndGet(-bytes);
            memory.add(-bytes);
            message.run();
        });
    }

    /** Takes work that comes seldom. */
    public void always(Runnable task) {
        add(task);
    }

    private boolean add(Runnable task) {
        tasks.add(task);
        // The driver runs what came before its end; a task that came later must not be lost.
        if (isClosed) {
            runRest();
        }
        return true;
    }

    /** Runs the tasks that wait, or waits for the first. */
    public void runSome(long waitNanos, int most) {
        try {
            Runnable task = waitNanos > 0 ? tasks.poll(waitNanos, TimeUnit.NANOSECONDS) : tasks.poll();
            for (int i = 1; task != null; i++) {
                task.run();
                task = i < most ? tasks.poll() : null;
            }
        } catch (InterruptedException e) {
            // Only its owner ends the driver, and not in this way.
        }
    }

    /** Tasks that come from now on run on the threads that bring them. They find that all maps have ended. */
    public void close() {
        isClosed = true;
        runRest();
    }

    private void runRest() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }
}
