package io.balsa.server.command.shared;

import io.balsa.raft.internal.client.ApplicationThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Tells the user of a watch when it has long reached no leader, and when it does again. Such a watch looks just like
 * one without changes. Thread-safe.
 */
public final class WatchContact {
    static final String LOST = "no leader has responded for 10 s, so changes may be missing; the watch keeps trying."
            + " Check the nodes with `balsa status`, and list them all in --cluster";
    static final String REGAINED = "a leader responds again, and the watch catches up";

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /**
     * An ordinary failover takes a fraction of this. Counting intervals raises no alarm after the process was
     * suspended.
     */
    static final int MAX_SILENT_INTERVALS = 5;

    private final Supplier<CompletableFuture<?>> read;
    private final Consumer<Boolean> onChange;

    // Guarded by this.
    private boolean isReading;
    private int silentIntervals;

    /**
     * @param read begins a small linearizable read
     * @param onChange gets whether the watch has contact
     */
    public WatchContact(Supplier<CompletableFuture<?>> read, Consumer<Boolean> onChange) {
        this.read = read;
        this.onChange = onChange;
    }

    /** Reports each change on standard error. */
    public static Consumer<Boolean> notesTo(Output output) {
        return hasContact -> output.note(hasContact ? REGAINED : LOST);
    }

    /** Checks after each interval, until the watch has ended. */
    public void checkUntil(CompletableFuture<?> ended) {
        ApplicationThreads.schedule(INTERVAL, () -> {
            if (!ended.isDone()) {
                check();
                checkUntil(ended);
            }
        });
    }

    synchronized void check() {
        if (silentIntervals++ == MAX_SILENT_INTERVALS) {
            onChange.accept(false);
        }
        if (!isReading) {
            isReading = true;
            CompletableFuture<?> unused = read.get().whenComplete((value, failure) -> completed(failure == null));
        }
    }

    private synchronized void completed(boolean hasSucceeded) {
        isReading = false;
        if (hasSucceeded) {
            if (silentIntervals > MAX_SILENT_INTERVALS) {
                onChange.accept(true);
            }
            silentIntervals = 0;
        }
    }
}
