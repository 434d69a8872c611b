package io.balsa.server.terminal;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.server.base.LibC;
import java.io.IOException;

/**
 * Notices that the reader of standard output has exited. Java only learns that from a failed write, so {@code kv watch KEY | head -n 1} would hang
 * until the key changes again.
 */
public final class PipeReader {
    private static final int STANDARD_OUTPUT = 1;

    private PipeReader() {}

    /** Runs the action on a daemon thread. Never runs it for a file, or on Windows. */
    public static void whenGone(Runnable action) {
        DaemonThreads.create("balsa-pipe", () -> {
                    if (awaitGone()) {
                        action.run();
                    }
                })
                .start();
    }

    private static boolean awaitGone() {
        try {
            LibC.awaitHangUp(STANDARD_OUTPUT);
            return true;
        } catch (IOException failure) {
            Log.of(PipeReader.class).debug("only a write will detect a closed pipe", failure);
            return false;
        }
    }
}
