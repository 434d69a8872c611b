package io.balsa.statemachine.internal.state.sessions;

import io.balsa.raft.internal.core.Invariant;

/** One party at a barrier. It waits, or it has passed and its client has not acknowledged that yet. */
public final class Arrival {
    private final Barrier barrier;
    private final LiveSession session;
    private final long holder;
    private long generation;

    public Arrival(Barrier barrier, LiveSession session, long holder) {
        this.barrier = barrier;
        this.session = session;
        this.holder = holder;
    }

    public Barrier barrier() {
        return barrier;
    }

    public LiveSession session() {
        return session;
    }

    public long holder() {
        return holder;
    }

    public boolean hasPassed() {
        return generation != 0;
    }

    /** The index of the entry in which it passed; 0 while it waits. */
    public long generation() {
        return generation;
    }

    public void pass(long newGeneration) {
        Invariant.check(generation == 0 && newGeneration > 0, "an arrival passes once");
        generation = newGeneration;
    }
}
