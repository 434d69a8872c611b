package io.balsa.statemachine.client.engine;

import io.balsa.statemachine.proto.Command;
import java.util.concurrent.TimeUnit;

/** The pauses of a command that waits for a transaction over several groups to let go of a key or counter. Each is twice as long as the one before. */
final class LockedPauses {
    static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LONGEST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private LockedPauses() {}

    static long next(long pauseNanos) {
        return Math.min(2 * pauseNanos, LONGEST_NANOS);
    }

    /** Whether a command may wait. A step of such a transaction may not, since others would wait for it in turn. */
    static boolean mayWait(Operation operation) {
        Command.Builder command = Command.newBuilder();
        operation.fill().accept(command);
        return !command.hasPreparePart() && !command.hasCommitParts();
    }
}
