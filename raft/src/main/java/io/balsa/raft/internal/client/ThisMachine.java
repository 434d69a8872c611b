package io.balsa.raft.internal.client;

import io.balsa.raft.internal.port.SystemClock;

/** The machine on which this process runs. */
enum ThisMachine implements ClientMachine {
    INSTANCE;

    @Override
    public long nanoTime() {
        return SystemClock.INSTANCE.nanoTime();
    }

    @Override
    public long elapsedNanos(long earlierNanos, long laterNanos) {
        return SystemClock.INSTANCE.elapsedNanos(earlierNanos, laterNanos);
    }
}
