package io.balsa.raft.internal.group.replica;

import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.ProgressFuture;
import java.util.concurrent.TimeUnit;

/**
 * The server's side of a slow {@code ReadCall}: reports progress for as long as the application's code executes the
 * query. Thread-safe.
 */
public final class RunningQuery {
    /** Shorter than a tick of {@code LeaderWatch}, which is the first to give up on a server. */
    private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ProgressFuture response;
    private final Timer timer;
    private final Runnable cancelFirst;
    private volatile boolean hasFinished;

    /** Starts the reports. */
    public RunningQuery(ProgressFuture response, Timer timer) {
        this.response = response;
        this.timer = timer;
        cancelFirst = timer.schedule(REPORT_NANOS, this::report);
    }

    private void report() {
        if (!hasFinished && !response.isDone()) {
            response.reportProgress();
            timer.schedule(REPORT_NANOS, this::report);
        }
    }

    /** Stops them. */
    public void finish() {
        hasFinished = true;
        cancelFirst.run();
    }
}
