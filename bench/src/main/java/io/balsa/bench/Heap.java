package io.balsa.bench;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;

/** Measures the heap in use, for the size of objects. */
public final class Heap {
    private static final int COLLECTIONS = 2;

    private Heap() {}

    /** How often G1, the serial or the parallel collector has stopped this JVM to collect the whole heap. */
    public static long fullCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> collector.getName().matches("G1 Old Generation|MarkSweepCompact|PS MarkSweep"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    /** The bytes in use after full collections. */
    public static long usedBytes() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < COLLECTIONS; i++) {
            // Objects behind soft, weak or phantom references may need several collections.
            System.gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }
}
