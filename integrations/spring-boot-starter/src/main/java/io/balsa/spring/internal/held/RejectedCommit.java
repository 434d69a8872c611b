package io.balsa.spring.internal.held;

import io.balsa.lock.LockLostException;

/** The cause of a {@link LockLostException} that rolled a transaction back. */
public final class RejectedCommit extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private RejectedCommit() {
        super("the transaction is rolled back, because the lock was lost before its commit", null, false, false);
    }

    /** Called before a commit. */
    public static void throwIfLost(Held held) {
        if (held.isLost() && !PositionSaves.mayCommitUnder(held)) {
            throw held.lostAfter(null, new RejectedCommit());
        }
    }

    public static boolean isCauseOf(Exception failure) {
        return failure.getCause() instanceof RejectedCommit;
    }
}
