package io.balsa.spring.internal.held;

import io.balsa.spring.CurrentLock;
import java.util.List;

/** Implements {@link CurrentLock#savePosition}. */
public final class PositionSaves {
    /** The locks of the work that is saving its position. A lock that the action acquires belongs to other work. */
    private static final ScopedValue<List<Held>> SAVING = ScopedValue.newInstance();

    private PositionSaves() {}

    public static void run(Runnable action) {
        List<Held> locks =
                HeldByThread.HAS_TRANSACTIONS ? CommitChecks.locksOfThread().toList() : List.of();
        // The interrupt that has stopped the work would close the connection of a virtual thread.
        boolean wasInterrupted = Thread.interrupted();
        try {
            ScopedValue.where(SAVING, locks).run(action);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Whether the calling thread is saving the position of its work under this lock, which is still held for it. */
    static boolean mayCommitUnder(Held lock) {
        return SAVING.orElse(List.of()).contains(lock) && lock.isStillHeld();
    }
}
