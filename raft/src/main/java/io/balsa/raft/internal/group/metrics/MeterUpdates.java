package io.balsa.raft.internal.group.metrics;

import io.balsa.raft.internal.base.logging.Log;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Runs the updates of all owners of meters in one registry, in one periodic task. A timer per owner would wake two
 * threads for each idle group. Thread-safe.
 */
final class MeterUpdates {
    private static final Log LOG = Log.of(MeterUpdates.class);

    private final Function<Runnable, Runnable> timer;

    /** Guarded by this. */
    private final Set<Update> updates = new LinkedHashSet<>();

    /** Cancels the next round. It is null while none is scheduled, and during a round. Guarded by this. */
    private Runnable cancelRound;

    /** Guarded by this. */
    private boolean isInRound;

    private static final class Update {
        private final Runnable task;

        /** Used by one round at a time. */
        private boolean hasWarned;

        Update(Runnable task) {
            this.task = task;
        }

        void run() {
            try {
                task.run();
                hasWarned = false;
            } catch (RuntimeException | Error e) {
                // An error of one owner must not keep the later ones from their updates.
                if (!hasWarned) {
                    LOG.warn("the meters of followers, keys or lock waits could not be updated, and may be missing", e);
                }
                hasWarned = true;
            }
        }
    }

    /** @param timer runs a task once after the interval, and returns what cancels it */
    MeterUpdates(Function<Runnable, Runnable> timer) {
        this.timer = timer;
    }

    /** Returns what removes the task again. A round that has begun may still run it. */
    synchronized Runnable add(Runnable task) {
        Update update = new Update(task);
        updates.add(update);
        scheduleRound();
        return () -> remove(update);
    }

    private synchronized void remove(Update update) {
        updates.remove(update);
        if (updates.isEmpty() && cancelRound != null) {
            cancelRound.run();
            cancelRound = null;
        }
    }

    private void scheduleRound() {
        if (cancelRound == null && !isInRound && !updates.isEmpty()) {
            cancelRound = timer.apply(this::runRound);
        }
    }

    private void runRound() {
        synchronized (this) {
            // A round that was cancelled too late takes the place of the one that was scheduled since.
            if (cancelRound == null) {
                return;
            }
            cancelRound.run();
            cancelRound = null;
            isInRound = true;
        }
        try {
            current().forEach(Update::run);
        } finally {
            synchronized (this) {
                isInRound = false;
                scheduleRound();
            }
        }
    }

    private synchronized List<Update> current() {
        return List.copyOf(updates);
    }
}
