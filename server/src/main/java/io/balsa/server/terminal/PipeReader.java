package io.balsa.server.terminal;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.NativeLong;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.DaemonThreads;

/**
 * Notices that the reader of standard output has exited. Java only learns that from a failed write, so {@code kv watch KEY | head -n 1} would hang
 * until the key changes again.
 */
public final class PipeReader {
    private static final int STANDARD_OUTPUT = 1;
    private static final int NO_TIMEOUT = -1;
    private static final int EINTR = 4;

    private PipeReader() {}

    /** Runs the action on a daemon thread. Never runs it for a file, or where native code can't be loaded. */
    public static void whenGone(Runnable action) {
        DaemonThreads.create("balsa-pipe", () -> {
                    if (awaitGone()) {
                        action.run();
                    }
                })
                .start();
    }

    private static boolean awaitGone() {
        // A struct pollfd that asks for no event: poll then reports only an error or a hang-up.
        int[] descriptor = {STANDARD_OUTPUT, 0};
        while (true) {
            try {
                return LibC.poll(descriptor, new NativeLong(1), NO_TIMEOUT) > 0;
            } catch (LastErrorException failure) {
                if (failure.getErrorCode() != EINTR) {
                    return false;
                }
            } catch (LinkageError noNativeCode) {
                Log.of(PipeReader.class).debug("only a write will detect a closed pipe", noNativeCode);
                return false;
            }
        }
    }

    private static final class LibC {
        static {
            Native.register(LibC.class, NativeLibrary.getProcess());
        }

        static native int poll(int[] descriptors, NativeLong count, int timeoutMillis) throws LastErrorException;
    }
}
