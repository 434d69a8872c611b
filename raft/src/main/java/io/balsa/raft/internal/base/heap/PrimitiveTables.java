package io.balsa.raft.internal.base.heap;

import io.balsa.raft.internal.base.libraries.RequiredLibrary;
import java.security.SecureRandom;
import org.agrona.collections.Long2ObjectHashMap;

/** What makes Agrona's tables safe on the path of a request. Thread-safe. */
public final class PrimitiveTables {
    /** Tables start small, since each connection and group has its own. */
    public static final int CAPACITY = 8;

    /**
     * Agrona doubles a table's threshold before it allocates the larger array. If the heap is full just then, a factor
     * above one half lets the old array fill up, and a lookup in a full array never returns. This factor leaves space
     * after one failure, but not after two: the owner must add no key after an {@link OutOfMemoryError}.
     */
    public static final float LOAD_FACTOR = 0.45f;

    private static final long SALT = new SecureRandom().nextLong();

    private PrimitiveTables() {}

    /**
     * Uses the newest feature of Agrona that a node needs.
     *
     * @throws IllegalStateException that names the dependency to declare
     */
    public static void requireAgrona() {
        RequiredLibrary.AGRONA.require(() -> {
            var unused = new Long2ObjectHashMap<>(CAPACITY, LOAD_FACTOR).values();
        });
    }

    /**
     * The key for a number that a client chooses; applied to a key, it returns the number. Agrona's hash function is
     * public and its tables probe linearly, so without the salt a client could make every lookup scan the table. The
     * order of such a table differs between JVMs.
     */
    public static long salted(long chosen) {
        return chosen ^ SALT;
    }
}
