package io.balsa.testrules;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Keeps what tests print, and drops the oldest part when it grows too long. Thread-safe. */
final class CapturedOutput extends ByteArrayOutputStream {
    private static final int LIMIT = 4 << 20;

    private int mark;

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        super.write(bytes, offset, length);
        int excess = count - LIMIT;
        if (excess > 0) {
            int dropped = Math.max(excess, LIMIT / 2);
            count -= dropped;
            System.arraycopy(buf, dropped, buf, 0, count);
            mark = Math.max(0, mark - dropped);
        }
    }

    synchronized void mark() {
        mark = count;
    }

    /** Forgets what was printed since the mark. */
    synchronized void forget() {
        count = mark;
    }

    /** Forgets everything. */
    @Override
    public synchronized void reset() {
        super.reset();
        mark = 0;
    }

    String text() {
        return toString(StandardCharsets.UTF_8);
    }
}
