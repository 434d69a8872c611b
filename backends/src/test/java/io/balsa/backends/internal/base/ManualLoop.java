package io.balsa.backends.internal.base;

import io.balsa.statemachine.ManualTime;

/** A clock and a thread that only the test advances: all tasks run on its own thread. Other threads may add tasks. */
public final class ManualLoop extends ManualTime implements Loop {
    public ManualLoop() {
        super(false);
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    /** Runs what is due now. */
    public void run() {
        advanceMillis(0);
    }
}
