package io.balsa.raft.internal.base.logging;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Writes lines in order on a thread of its own. A line that does not fit, or whose write fails, is dropped and counted. Thread-safe.
 *
 * <p>The thread, and a shutdown hook that waits for it, exist only while there are lines. So the classes of an undeployed application can be
 * unloaded.
 */
public final class OutputQueue {
    static final long MAX_BYTES = 1 << 20;

    /** The heap of a line without its text. */
    static final int LINE_BYTES = 128;

    private static final long IDLE_MILLIS = 200;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** No thread waits for output that is this far behind. */
    private static final long MAX_FLUSH_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A line that writes itself. */
    @FunctionalInterface
    public interface Line {
        /** May block. */
        void write() throws IOException;
    }

    private record Queued(Line line, long bytes, long sinceNanos) {}

    private final LongConsumer report;

    // Guarded by this, which is never held during a write.
    /** A line stays here while it is written. */
    private final Queue<Queued> lines = new ArrayDeque<>();

    private long bytes;
    private long finished;
    private long dropped;
    private long reported;
    private long reportedNanos = System.nanoTime();
    private Writer writer;
    private boolean isExiting;

    /** Whether the start of a writer is being retried. */
    private boolean isStarting;

    private volatile Consumer<Runnable> starts = Runnable::run;

    /** How long callers may still wait in total while the JVM exits. Little, since a node may be handing over its leadership. */
    private long exitWaitNanos = TimeUnit.MILLISECONDS.toNanos(500);

    /** @param report gets the number of lines that were dropped since its last call, after a write has succeeded */
    OutputQueue(LongConsumer report) {
        this.report = report;
    }

    /**
     * Adds a line, or drops it. Waits only while the JVM exits, since no shutdown hook can be added then.
     *
     * @param textBytes the heap that its text retains
     */
    public synchronized void offer(Line line, long textBytes) {
        boolean isWriter = writer != null && writer.thread.equals(Thread.currentThread());
        // The report of dropped lines must fit into a full queue.
        if (bytes >= (isWriter ? 2 * MAX_BYTES : MAX_BYTES)) {
            dropped++;
            return;
        }
        if (writer == null && !isStarting) {
            isStarting = true;
            try {
                starts.accept(this::startWriter);
            } catch (RuntimeException | Error notRetried) {
                isStarting = false;
                throw notRetried;
            }
        }
        Queued queued = new Queued(line, LINE_BYTES + textBytes, System.nanoTime());
        lines.add(queued);
        bytes += queued.bytes();
        notifyAll();
        if (isExiting && !isWriter) {
            awaitWritten(exitWaitNanos);
            exitWaitNanos -= System.nanoTime() - queued.sinceNanos();
        }
    }

    /** Starts writers through an action that retries a failed start, so that lines wait instead of being dropped. */
    public void retryStartsWith(Consumer<Runnable> retrying) {
        starts = retrying;
    }

    private synchronized void startWriter() {
        Writer started = new Writer();
        started.thread.start();
        writer = started;
        isStarting = false;
        try {
            Runtime.getRuntime().addShutdownHook(started.hook);
        } catch (IllegalStateException exiting) {
            isExiting = true;
        }
    }

    /** Waits until the current lines are written, or the oldest unwritten one has waited for 3 s. Not for a thread that serves others. */
    public void flush() {
        awaitWritten(MAX_FLUSH_NANOS);
    }

    private synchronized void flushAtExit() {
        isExiting = true;
        flush();
    }

    private synchronized void awaitWritten(long maxLagNanos) {
        long last = finished + lines.size();
        try {
            while (finished < last && blockedNanos() < maxLagNanos) {
                TimeUnit.NANOSECONDS.timedWait(this, maxLagNanos - blockedNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized void countDropped() {
        dropped++;
    }

    synchronized long droppedLines() {
        return dropped;
    }

    synchronized long blockedNanos() {
        return lines.isEmpty() ? 0 : System.nanoTime() - lines.element().sinceNanos();
    }

    /** The next line; null if the writer must exit. */
    // An early wake-up only lets the thread exit sooner.
    @SuppressWarnings("WaitNotInLoop")
    private synchronized Queued next() {
        if (lines.isEmpty()) {
            try {
                wait(IDLE_MILLIS);
            } catch (InterruptedException | OutOfMemoryError interrupted) {
                // It exits as soon as it has no lines.
            }
        }
        if (lines.isEmpty()) {
            writer = null;
        }
        return lines.peek();
    }

    /** The dropped lines to report now: when the output has caught up, or periodically if it never does. */
    private synchronized long takeUnreported() {
        long unreported = dropped - reported;
        if (unreported == 0 || (lines.size() > 1 && System.nanoTime() - reportedNanos < REPORT_NANOS)) {
            return 0;
        }
        reported = dropped;
        reportedNanos = System.nanoTime();
        return unreported;
    }

    private synchronized void finish() {
        bytes -= lines.remove().bytes();
        finished++;
        notifyAll();
    }

    private final class Writer implements Runnable {
        // Without the thread locals of whichever caller starts them.
        final Thread thread = new Thread(null, this, "balsa-output", 0, false);
        final Thread hook = new Thread(null, OutputQueue.this::flushAtExit, "balsa-output-exit", 0, false);

        Writer() {
            thread.setDaemon(true);
        }

        @Override
        public void run() {
            for (Queued queued = next(); queued != null; queued = next()) {
                try {
                    queued.line().write();
                    long unreported = takeUnreported();
                    if (unreported > 0) {
                        report.accept(unreported);
                    }
                } catch (Throwable failure) {
                    countDropped();
                }
                finish();
            }
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException exiting) {
                // The hook has started, and finds nothing to wait for.
            }
        }
    }
}
