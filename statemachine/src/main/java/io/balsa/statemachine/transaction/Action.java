package io.balsa.statemachine.transaction;

import io.balsa.statemachine.session.Lifetime;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/** One step of a transaction. The methods of {@link Transactions} make them. */
public sealed interface Action {
    /**
     * Writes a key.
     *
     * @param value not copied: do not modify it
     * @param lifetime when the value is deleted by itself; empty if it stays. With {@link Lifetime#keep}, the action
     *     is impossible if the key is absent
     */
    record Put(String key, byte[] value, Optional<Lifetime> lifetime) implements Action {
        public Put {
            Objects.requireNonNull(key, "key");
            Objects.requireNonNull(value, "value");
            Objects.requireNonNull(lifetime, "lifetime");
        }

        @Override
        public String toString() {
            return "Put[key=" + key + ", value=" + value.length + " bytes]";
        }
    }

    /** Deletes a key. */
    record Delete(String key) implements Action {
        public Delete {
            Objects.requireNonNull(key, "key");
        }
    }

    /** Reads a key. */
    record Get(String key) implements Action {
        public Get {
            Objects.requireNonNull(key, "key");
        }
    }

    /** Reads a counter. */
    record GetCounter(CounterName counter) implements Action {
        public GetCounter {
            Objects.requireNonNull(counter, "counter");
        }
    }

    /**
     * Adds to a counter.
     *
     * @param floor the smallest result; empty for none
     */
    record Add(CounterName counter, long delta, OptionalLong floor) implements Action {
        public Add {
            Objects.requireNonNull(counter, "counter");
            Objects.requireNonNull(floor, "floor");
        }
    }

    /** Sets a counter. */
    record SetCounter(CounterName counter, long value) implements Action {
        public SetCounter {
            Objects.requireNonNull(counter, "counter");
        }
    }

    /** Acquires a lock. */
    record Acquire(LockRequest request) implements Action {
        public Acquire {
            if (!request.waitTime().isZero()) {
                throw new IllegalArgumentException("a transaction does not wait for lock '" + request.name() + "'");
            }
        }
    }

    /** Releases a lock. */
    record Release(LockId lock) implements Action {
        public Release {
            Objects.requireNonNull(lock, "lock");
        }
    }

    /** Registers an instance of a service. */
    record Register(ServiceInstance instance) implements Action {
        public Register {
            Objects.requireNonNull(instance, "instance");
        }
    }

    /** Removes an instance of a service. */
    record Deregister(String name, String id) implements Action {
        public Deregister {
            Objects.requireNonNull(name, "name");
            Objects.requireNonNull(id, "id");
        }
    }
}
