package io.balsa.raft.internal.client;

/** A timer for one of several users. Closing it does nothing. */
record SharedTimer(Timer timer) implements Timer {
    @Override
    public long nanoTime() {
        return timer.nanoTime();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        return timer.schedule(delayNanos, task);
    }

    @Override
    public void close() {}
}
