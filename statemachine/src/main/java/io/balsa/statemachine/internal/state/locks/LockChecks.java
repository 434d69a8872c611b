package io.balsa.statemachine.internal.state.locks;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.NamedLock;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;

/** Refuses lock commands that are invalid, or that do not fit the kind of the lock. */
final class LockChecks {
    private final StateMachineLimits limits;
    private final Checks checks;

    LockChecks(StateMachineLimits limits) {
        this.limits = limits;
        this.checks = new Checks(limits);
    }

    void name(String name) throws Refused {
        checks.name("the lock's name", name);
    }

    void ttl(long ttlMillis) throws Refused {
        checks.ttl(ttlMillis);
    }

    /** Checks the values of a command, whatever the state of its lock. */
    void acquire(AcquireLock command) throws Refused {
        name(command.getName());
        ttl(command.getTtlMillis());
        checks.waitMillis(command.getWaitMillis());
        switch (command.getMode()) {
            case LOCK_MODE_EXCLUSIVE, LOCK_MODE_SHARED -> {
                if (command.getPermits() != 0 || command.getCapacity() != 0) {
                    throw Refused.invalid("permits or a capacity are given in mode " + nameOf(command.getMode())
                            + ", which has none");
                }
            }
            case LOCK_MODE_PERMITS -> semaphore(command.getPermits(), command.getCapacity());
            case UNRECOGNIZED -> throw Refused.invalid("there is no mode " + command.getModeValue() + " of locks");
        }
        if (bytes(command.getData()) > limits.of(StateLimit.HOLDER_DATA_BYTES)) {
            throw Refused.invalid(
                    "the holder's data have more than " + limits.of(StateLimit.HOLDER_DATA_BYTES) + " bytes");
        }
    }

    /** The fields are unsigned on the wire: a value that is too large for an {@code int} is negative here. */
    private void semaphore(int permits, int capacity) throws Refused {
        if (capacity < 1 || capacity > limits.of(StateLimit.PERMITS)) {
            throw Refused.invalid("the capacity is not from 1 to " + limits.of(StateLimit.PERMITS));
        }
        if (permits < 1 || permits > capacity) {
            throw Refused.invalid("permits is not from 1 to the capacity, " + capacity);
        }
    }

    /** The refusal of a command for another kind of lock. */
    static Refused otherKind(NamedLock lock, AcquireLock command) {
        return Refused.invalid("lock '" + lock.name() + "' is " + kind(lock.capacity()) + ", not "
                + kind(command.getCapacity()) + "; it is so as long as anybody holds it or waits for it");
    }

    private static String kind(int capacity) {
        return capacity == NamedLock.NO_PERMITS
                ? "a mutex or read-write lock"
                : "a semaphore with " + capacity + " permits";
    }

    /** Checks the second request of a handle that holds the lock or waits for it. */
    static void again(String does, String name, LockMode present, LockMode wanted) throws Refused {
        if (present != wanted) {
            throw Refused.invalid("the handle " + does + " lock '" + name + "' in mode " + nameOf(present)
                    + " and would wait for itself in mode " + nameOf(wanted) + "; release or cancel it first");
        }
        if (wanted == LockMode.LOCK_MODE_PERMITS) {
            throw Refused.invalid("the handle " + does + " permits of '" + name
                    + "' already, and a semaphore is not reentrant; take more by another handle");
        }
    }

    private static String nameOf(LockMode mode) {
        return switch (mode) {
            case LOCK_MODE_EXCLUSIVE -> "exclusive";
            case LOCK_MODE_SHARED -> "shared";
            case LOCK_MODE_PERMITS -> "permits";
            case UNRECOGNIZED -> "unknown";
        };
    }

    /** The bytes of a string on the wire. */
    static int bytes(String data) {
        return data.isEmpty() ? 0 : ByteString.copyFromUtf8(data).size();
    }
}
