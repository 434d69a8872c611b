package io.balsa.raft.internal.node.gate;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * A lock around the state machine on which no thread waits. The {@code Applier} owns it, and clients read on their own
 * threads while the applier sleeps. A reader that finds it taken uses the applier's queue instead. If the applier finds
 * it taken, it is marked as next, so that a stream of readers can't keep it out.
 *
 * <p>Its holder must also exclude the {@link SharedReaders} before it calls the state machine.
 */
public final class StateMachineGate {
    private static final int FREE = 0;
    private static final int TAKEN = 1;
    /** Taken by a reader, and the applier is next. */
    private static final int AWAITED = 2;
    /** Free for the applier only. */
    private static final int RESERVED = 3;

    private final AtomicInteger state = new AtomicInteger(FREE);

    /**
     * For readers.
     *
     * @return false if it is taken, or the applier is next
     */
    public boolean tryEnter() {
        return state.compareAndSet(FREE, TAKEN);
    }

    /**
     * For the applier.
     *
     * @return false if a reader has it; the reader's {@link #leave} then returns true
     */
    public boolean enterOrComeNext() {
        while (true) {
            int now = state.get();
            if (now == FREE || now == RESERVED) {
                if (state.compareAndSet(now, TAKEN)) {
                    return true;
                }
            } else if (now == AWAITED || state.compareAndSet(TAKEN, AWAITED)) {
                return false;
            }
        }
    }

    /**
     * Gives it back.
     *
     * @return whether the applier is next and must be signalled
     */
    public boolean leave() {
        if (state.compareAndSet(TAKEN, FREE)) {
            return false;
        }
        state.set(RESERVED);
        return true;
    }
}
