package io.balsa.statemachine.transaction;

import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockProof;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.UnicodeText;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The conditions and actions of transactions, for a static import.
 *
 * <pre>{@code
 * import static io.balsa.statemachine.transaction.Transactions.*;
 *
 * session.transaction()
 *         .when(key("stock/tea").hasRevision(17), lock("orders").isHeldBy(lease))
 *         .then(put("stock/tea", "41"), delete("cart/7"), add(counter("sold"), 1))
 *         .otherwise(get("stock/tea"))
 *         .commit();
 * }</pre>
 */
public final class Transactions {
    private Transactions() {}

    // ---- conditions ------------------------------------------------------------------------------------------------

    /** Begins a condition on a key. */
    public static KeyConditions key(String key) {
        return new KeyConditions(key);
    }

    /**
     * Begins a condition on all keys that begin with a text.
     *
     * @param prefix empty for all keys of the cluster
     */
    public static PrefixConditions keys(String prefix) {
        return new PrefixConditions(prefix);
    }

    /** Begins a condition on a lock. */
    public static LockConditions lock(String name) {
        return new LockConditions(name);
    }

    /** Names a counter, for a condition on it or a change of it. */
    public static CounterName counter(String name) {
        return new CounterName(name, false);
    }

    /** Names the count of a latch, for a condition on it or a change of it. */
    public static CounterName latch(String name) {
        return new CounterName(name, true);
    }

    /** Begins a condition on an instance of a service. */
    public static ServiceConditions service(String name, String id) {
        return new ServiceConditions(name, id);
    }

    // ---- actions ---------------------------------------------------------------------------------------------------

    /**
     * Writes a key with UTF-8 text.
     *
     * @throws IllegalArgumentException if the text is invalid, since it has half of a surrogate pair
     */
    public static Action put(String key, String text) {
        return put(key, UnicodeText.encode("the value", text));
    }

    /** Writes a key. */
    public static Action put(String key, byte[] value) {
        return new Action.Put(key, value, Optional.empty());
    }

    /**
     * Writes a key with UTF-8 text and a lifetime.
     *
     * @throws IllegalArgumentException if the text is invalid, since it has half of a surrogate pair
     */
    public static Action put(String key, String text, Lifetime lifetime) {
        return put(key, UnicodeText.encode("the value", text), lifetime);
    }

    /** Writes a key with a lifetime. With {@link Lifetime#keep}, the transaction fails if the key is absent. */
    public static Action put(String key, byte[] value, Lifetime lifetime) {
        return new Action.Put(key, value, Optional.of(lifetime));
    }

    /** Deletes a key, if it is there. */
    public static Action delete(String key) {
        return new Action.Delete(key);
    }

    /** Reads a key, as the actions before this one have left it. */
    public static Action get(String key) {
        return new Action.Get(key);
    }

    /** Reads a counter, as the actions before this one have left it. */
    public static Action get(CounterName counter) {
        return new Action.GetCounter(counter);
    }

    /** Adds to a counter. */
    public static Action add(CounterName counter, long delta) {
        return new Action.Add(counter, delta, OptionalLong.empty());
    }

    /** Adds to a counter. If it would be below the floor then, the whole transaction changes nothing. */
    public static Action add(CounterName counter, long delta, long floor) {
        return new Action.Add(counter, delta, OptionalLong.of(floor));
    }

    /** Sets a counter. */
    public static Action set(CounterName counter, long value) {
        return new Action.SetCounter(counter, value);
    }

    /**
     * Acquires a lock for the session. If it is not free, the whole transaction changes nothing.
     *
     * @throws IllegalArgumentException if the request wants to wait for the lock
     */
    public static Action acquire(LockRequest request) {
        return new Action.Acquire(request);
    }

    /** Releases a lock. If it is no longer held, the whole transaction changes nothing. */
    public static Action release(LockProof lock) {
        return new Action.Release(lock.lockId());
    }

    /**
     * Registers an instance of a service until the session ends. It replaces an earlier registration, also one of another session. Unlike one
     * of {@link io.balsa.statemachine.session.Services}, it is not repeated in the next session.
     */
    public static Action register(ServiceInstance instance) {
        return new Action.Register(instance);
    }

    /** Removes an instance of a service, if it is there. */
    public static Action deregister(String name, String id) {
        return new Action.Deregister(name, id);
    }

    // ---- the subjects of conditions --------------------------------------------------------------------------------

    /** Conditions on a key. */
    public static final class KeyConditions {
        private final String key;

        private KeyConditions(String key) {
            this.key = Objects.requireNonNull(key, "key");
        }

        /** The key has a value. */
        public Condition exists() {
            return new Condition.KeyExists(key, true);
        }

        /** The key has no value. */
        public Condition isAbsent() {
            return new Condition.KeyExists(key, false);
        }

        /**
         * The key was written this many times since it was created.
         *
         * @throws IllegalArgumentException if the version is not positive
         */
        public Condition hasVersion(long version) {
            return new Condition.KeyHasVersion(key, version);
        }

        /** The key was last written by the entry at this log index. */
        public Condition hasRevision(long revision) {
            return new Condition.KeyHasRevision(key, revision);
        }

        /** The key has this value. */
        public Condition hasValue(byte[] value) {
            return new Condition.KeyHasValue(key, value);
        }

        /**
         * The key has this UTF-8 text.
         *
         * @throws IllegalArgumentException if the text is invalid, since it has half of a surrogate pair
         */
        public Condition hasValue(String text) {
            return hasValue(UnicodeText.encode("the expected value", text));
        }
    }

    /** Conditions on all keys that begin with a text. */
    public static final class PrefixConditions {
        private final String prefix;

        private PrefixConditions(String prefix) {
            this.prefix = Objects.requireNonNull(prefix, "prefix");
        }

        /**
         * None of the keys was written, created or deleted since they were listed.
         *
         * @param revision of the list, or any other from the last change of these keys on
         * @param count the number of keys in the list
         */
        public Condition areUnchangedSince(long revision, int count) {
            return new Condition.KeysUnchanged(prefix, revision, count);
        }
    }

    /** Conditions on a lock. */
    public static final class LockConditions {
        private final String name;

        private LockConditions(String name) {
            this.name = Objects.requireNonNull(name, "name");
        }

        /** The lock has no holder. */
        public Condition isFree() {
            return new Condition.LockFree(name);
        }

        /**
         * The lock is still held as it was granted: a client that has lost it meanwhile changes nothing.
         *
         * @param holder a lease, a {@link io.balsa.statemachine.session.LockGrant} or a {@link LockId}
         * @throws IllegalArgumentException if it is of another lock, or of one that is not in a Balsa cluster
         */
        public Condition isHeldBy(LockProof holder) {
            LockId id = holder.lockId();
            if (!id.name().equals(name)) {
                throw new IllegalArgumentException("this holds lock '" + id.name() + "', not '" + name + "'");
            }
            return new Condition.LockHeld(id);
        }
    }

    /** Conditions on an instance of a service. */
    public static final class ServiceConditions {
        private final String name;
        private final String id;

        private ServiceConditions(String name, String id) {
            this.name = Objects.requireNonNull(name, "name");
            this.id = Objects.requireNonNull(id, "id");
        }

        /** The instance is registered. */
        public Condition isRegistered() {
            return new Condition.ServiceRegistered(name, id, true);
        }

        /** The instance is not registered. */
        public Condition isAbsent() {
            return new Condition.ServiceRegistered(name, id, false);
        }

        /** The instance was registered by the entry at this log index, and is still registered. */
        public Condition hasRegistration(long index) {
            return new Condition.ServiceHasRegistration(name, id, index);
        }
    }
}
