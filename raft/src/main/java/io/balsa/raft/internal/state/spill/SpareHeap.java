package io.balsa.raft.internal.state.spill;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;

/**
 * Estimates whether the heap can hold more of a snapshot. Streaming it instead makes commands wait for encryption and writes, on all members at about
 * the same index, and a long pause costs a member its readiness.
 */
public final class SpareHeap {
    private SpareHeap() {}

    /** Under load, eden may fill most of the heap with garbage. An estimate without it needs a wider margin, since some of its objects live. */
    public static boolean canHold(long snapshotBytes) {
        Runtime runtime = Runtime.getRuntime();
        long used = runtime.totalMemory() - runtime.freeMemory();
        return used < runtime.maxMemory() / 3 * 2 || used - edenBytes() + snapshotBytes < runtime.maxMemory() / 2;
    }

    /**
     * Estimates the live objects, by what each part of the heap held after its last collection. It is too low for a
     * part that has grown since, and 0 without the module {@code java.management}.
     */
    public static long usedAfterCollection() {
        try {
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP && pool.getCollectionUsage() != null)
                    .mapToLong(pool -> Math.min(
                            pool.getCollectionUsage().getUsed(), pool.getUsage().getUsed()))
                    .sum();
        } catch (LinkageError noManagementModule) {
            return 0;
        }
    }

    private static long edenBytes() {
        try {
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().contains("Eden"))
                    .mapToLong(pool -> pool.getUsage().getUsed())
                    .sum();
        } catch (LinkageError noManagementModule) {
            return 0;
        }
    }
}
