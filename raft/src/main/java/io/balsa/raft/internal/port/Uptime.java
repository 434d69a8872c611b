package io.balsa.raft.internal.port;

import io.balsa.raft.internal.base.logging.Log;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * How long ago the machine started, the time for which it was suspended included, as Linux tells it in {@code /proc/uptime}:
 * seconds with two decimals, the rest cut off. Reading it takes some microseconds. Not thread-safe.
 */
final class Uptime {
    /** What is cut off is less than this. */
    static final long GRAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final Log LOG = Log.of(Uptime.class);
    private static final int MOST_DIGITS = 16;
    private static final int DECIMALS = 2;

    /** Kept open, so that it can be read when the process has no file descriptor to spare; null where there is none. */
    private final RandomAccessFile file;

    private final byte[] line = new byte[64];

    /** @param file does not exist where the system is not Linux */
    Uptime(File file) {
        this.file = open(file);
    }

    private static RandomAccessFile open(File file) {
        if (!file.exists()) {
            return null;
        }
        try {
            // Not a channel, which an interrupted thread would close for all.
            return new RandomAccessFile(file, "r");
        } catch (IOException e) {
            LOG.info(
                    "{} can't be read ({}): when the wall clock is set forward, this process takes it for a suspension of the"
                            + " machine, and leases and locks end early",
                    file,
                    e.getMessage());
            return null;
        }
    }

    /** Nanoseconds, rounded down to the grain; empty if the system does not tell. */
    OptionalLong read() {
        if (file == null) {
            return OptionalLong.empty();
        }
        try {
            file.seek(0);
            return parse(line, file.read(line));
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    private static OptionalLong parse(byte[] text, int length) {
        long hundredths = 0;
        int point = -1;
        for (int i = 0; i < Math.min(length, MOST_DIGITS); i++) {
            if (text[i] == '.' && point < 0 && i > 0) {
                point = i;
            } else if (text[i] >= '0' && text[i] <= '9') {
                hundredths = 10 * hundredths + text[i] - '0';
            } else {
                return OptionalLong.empty();
            }
            if (point > 0 && i == point + DECIMALS) {
                return OptionalLong.of(hundredths * GRAIN_NANOS);
            }
        }
        return OptionalLong.empty();
    }
}
