package io.balsa.server.logging;

import io.balsa.raft.internal.base.logging.Log;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A stream that neither blocks nor fails: each write is a line of the log's queue. Thread-safe. */
public final class QueuedOutput extends OutputStream {
    private final OutputStream target;

    /** @param target unbuffered */
    public QueuedOutput(OutputStream target) {
        this.target = target;
    }

    /**
     * Queues all that this process prints, including the logs of libraries and uncaught exceptions. No appender can block then, so Balsa's loggers
     * call them directly, which keeps timestamps exact.
     */
    public static void replaceStandardStreams() {
        System.setOut(printing(FileDescriptor.out));
        System.setErr(printing(FileDescriptor.err));
        System.setProperty(Log.DIRECT, "true");
    }

    private static PrintStream printing(FileDescriptor descriptor) {
        return new PrintStream(new QueuedOutput(new FileOutputStream(descriptor)), true, StandardCharsets.UTF_8);
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        byte[] line = Arrays.copyOfRange(bytes, offset, offset + length);
        Log.queue().offer(() -> target.write(line), length);
    }

    @Override
    public void close() {
        Log.queue().offer(target::close, 0);
    }
}
