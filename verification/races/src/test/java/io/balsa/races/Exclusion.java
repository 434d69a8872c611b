package io.balsa.races;

import java.util.concurrent.atomic.AtomicInteger;

/** Stands for work that only one thread at a time may do. It does not throw, since the code under test may catch that. */
public final class Exclusion {
    private final AtomicInteger inside = new AtomicInteger();
    private volatile boolean isBroken;

    public void run(Runnable work) {
        if (inside.incrementAndGet() > 1) {
            isBroken = true;
        }
        work.run();
        inside.decrementAndGet();
    }

    public boolean hasHeld() {
        return !isBroken;
    }
}
