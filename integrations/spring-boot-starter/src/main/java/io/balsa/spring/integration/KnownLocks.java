package io.balsa.spring.integration;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Has one lock object for each key, as long as the lock is locked or the application refers to it. Thread-safe. */
final class KnownLocks {
    private final Map<String, Known> byKey = new ConcurrentHashMap<>();
    private final ReferenceQueue<RegistryLock> collected = new ReferenceQueue<>();

    private static final class Known extends WeakReference<RegistryLock> {
        private final String key;

        Known(String key, RegistryLock lock, ReferenceQueue<RegistryLock> collected) {
            super(lock, collected);
            this.key = key;
        }
    }

    /** The lock of a key. It is made if necessary. */
    RegistryLock get(String key, Function<String, RegistryLock> maker) {
        forgetCollected();
        while (true) {
            Known known = byKey.get(key);
            RegistryLock lock = known == null ? null : known.get();
            if (lock != null) {
                return lock;
            }
            RegistryLock made = maker.apply(key);
            Known added = new Known(key, made, collected);
            boolean isAdded = known == null ? byKey.putIfAbsent(key, added) == null : byKey.replace(key, known, added);
            if (isAdded) {
                return made;
            }
        }
    }

    void forgetCollected() {
        for (Object known = collected.poll(); known != null; known = collected.poll()) {
            byKey.remove(((Known) known).key, known);
        }
    }

    int size() {
        return byKey.size();
    }
}
