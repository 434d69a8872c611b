package io.balsa.server.doors;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One way by which a client uses a cluster. Its text names it. The caller closes the client behind it. */
public interface Door {
    /** Writes the value of a key. */
    void put(String key, String value);

    /** The value of a key; empty if it has none. */
    Optional<String> get(String key);

    /** Writes a value that is deleted after a time. */
    void put(String key, String value, Duration ttl);

    /** Writes the value of a key, and keeps its lifetime. Returns false if it has no value. */
    boolean update(String key, String value);

    /** Writes two keys in one step, if the first one has the expected value. Returns whether it had. */
    boolean replace(String key, String expected, String value, String other);

    /** Tells all keys that begin with a text, and then each one that changes, until the result is closed. */
    AutoCloseable watch(String prefix, Consumer<String> keys);

    /** Acquires a lock exclusively, and does not wait for it. Returns its lease; empty if another client holds it. */
    Optional<String> lock(String name);

    /** Releases a lock, also one that another door has given. Returns false if the lease does not hold it. */
    boolean release(String lease);

    /** Registers an instance of a service. It stays at least while the client of this door is open. */
    void register(String service, String id);

    /** The ids of all instances of a service. */
    Set<String> find(String service);

    /** The door has refused the input itself: it says that the caller must change the request. */
    final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        RefusedException(String message) {
            super(message);
        }
    }
}
