package io.balsa.testrules;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Measures whether the CPUs have time for another test class. It reads Linux's {@code /proc/stat}; on other systems
 * they never have. Processes with a lowered priority do not count, since they yield to a test.
 */
final class IdleCpus {
    private static final Path STAT = Path.of("/proc/stat");
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double MAX_BUSY_SHARE = 0.6;

    // These are columns of the first line, without its name. Those of guests repeat time of the others.
    private static final int NICE = 1;
    private static final int IDLE = 3;
    private static final int COLUMNS_WITHOUT_GUESTS = 8;

    private final int usableCpus;
    private List<String> earlier = read();
    private long earlierNanos = System.nanoTime();

    IdleCpus(int usableCpus) {
        this.usableCpus = usableCpus;
    }

    /** Whether an interval has just ended in which the CPUs were idle. It does not wait for the end of one. */
    boolean wereIdle() {
        if (System.nanoTime() - earlierNanos < INTERVAL_NANOS) {
            return false;
        }
        List<String> later = read();
        boolean wereIdle = wereIdle(earlier, later, usableCpus);
        earlier = later;
        earlierNanos = System.nanoTime();
        return wereIdle;
    }

    /** A container may see more CPUs than it can use. So the work on all of them is compared with the usable ones. */
    static boolean wereIdle(List<String> earlier, List<String> later, int usableCpus) {
        if (earlier.isEmpty() || later.isEmpty()) {
            return false;
        }
        long[] before = ticks(earlier);
        long[] after = ticks(later);
        long all = 0;
        long busy = 0;
        for (int column = 0; column < after.length; column++) {
            long ticks = after[column] - before[column];
            all += ticks;
            busy += column == NICE || column == IDLE ? 0 : ticks;
        }
        long seenCpus = later.stream().filter(line -> line.matches("cpu\\d.*")).count();
        return busy * seenCpus < MAX_BUSY_SHARE * usableCpus * all;
    }

    private static long[] ticks(List<String> stat) {
        return Stream.of(stat.getFirst().split(" +"))
                .skip(1)
                .limit(COLUMNS_WITHOUT_GUESTS)
                .mapToLong(Long::parseLong)
                .toArray();
    }

    private static List<String> read() {
        try {
            return Files.readAllLines(STAT);
        } catch (IOException notLinux) {
            return List.of();
        }
    }
}
