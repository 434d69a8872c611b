package io.balsa.raft.internal.client.loop;

import io.balsa.races.Timers;
import io.balsa.raft.internal.client.Timer;

/** Loops for scenarios in other packages. */
public final class Loops {
    private Loops() {}

    /** The loop of an embedded client, which runs on the thread that finds it idle. Its timers never fire. */
    public static Loop embedded() {
        Timer timer = new Timers(task -> {});
        return new Loop(new Turns(Runnable::run, Runnable::run, timer, () -> {}), timer::schedule);
    }
}
