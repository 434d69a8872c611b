package io.balsa.raft.internal.platform.threads;

import java.util.Optional;

/**
 * Runs a task on the home thread of its node while its turns are short, and on another thread while they are long, so that a slow
 * disk or a slow state machine does not delay the other tasks.
 */
final class MovableSlot extends ThreadSlot {
    private final TaskThread home;
    private final TaskThread away;
    private final TurnMedian median;

    /** Whether the task is away only because it announced a long turn. Used by the task's thread only. */
    private boolean isAwayForOneTurn;

    private MovableSlot(
            TaskKind kind,
            TaskThread home,
            TaskThread away,
            TaskThread first,
            TurnMedian median,
            Optional<WorkerThread> ownThread) {
        super(kind, first, ownThread);
        this.home = home;
        this.away = away;
        this.median = median;
    }

    /** Has the second thread to itself. */
    static MovableSlot withOwnThread(TaskKind kind, TaskThread home, WorkerThread away, long slowNanos) {
        TurnMedian median = TurnMedian.ofQuickTask(slowNanos);
        return new MovableSlot(kind, home, away, home, median, Optional.of(away));
    }

    /** Shares both threads with the tasks of other nodes. */
    static MovableSlot beginningAtHome(TaskKind kind, TaskThread home, TaskThread away, long slowNanos) {
        TurnMedian median = TurnMedian.ofQuickTask(slowNanos);
        return new MovableSlot(kind, home, away, home, median, Optional.empty());
    }

    /** Like {@link #beginningAtHome}, for a task that may be slow from the first turn, when many begin together. */
    static MovableSlot beginningAway(TaskKind kind, TaskThread home, TaskThread away, long slowNanos) {
        TurnMedian median = TurnMedian.ofSlowTask(slowNanos, home.nanoTime());
        return new MovableSlot(kind, home, away, away, median, Optional.empty());
    }

    @Override
    boolean movesBeforeTurn(long now) {
        if (isOn(home) && task().mayTakeLong()) {
            isAwayForOneTurn = true;
            move(away, now);
            return true;
        }
        return false;
    }

    @Override
    void took(long beganNanos, long endedNanos, int work) {
        median.took(beganNanos, endedNanos, work);
        if (isOn(home)) {
            // A slow task at home is better than one that waits for a thread.
            if (median.shouldLeave() && away.ensureStarted()) {
                move(away, endedNanos);
            }
        } else if (mayReturn(endedNanos)) {
            isAwayForOneTurn = false;
            move(home, endedNanos);
        }
    }

    private boolean mayReturn(long now) {
        boolean isOver = isAwayForOneTurn && !task().mayTakeLong() && !median.shouldLeave();
        return isOver || median.mayReturn(now);
    }

    private void move(TaskThread other, long now) {
        median.left(now);
        moveTo(other);
    }
}
