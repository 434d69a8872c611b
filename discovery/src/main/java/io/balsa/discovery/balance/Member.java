package io.balsa.discovery.balance;

import io.balsa.statemachine.session.ServiceInstance;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One instance of the service, with its counters. The object stays the same while the instance is registered, even if its
 * metadata changes.
 */
final class Member {
    /** The {@link #place} of a member that the last rebuild has included. */
    static final int IN_CHOOSER = -1;

    /** The {@link #place} of a member that gets no calls. */
    static final int NOWHERE = -2;

    /** One failure may be chance, so an instance is {@linkplain #isFailing failing} only after this many in a row. */
    private static final int FAILURES_OF_FAILING = 2;

    private final String id;
    private final long seed;
    private final Pool pool;
    /** The number of open calls of all members. Null if the strategy does not need it, because all threads would write to it. */
    private final AtomicInteger allOpen;

    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger failuresInARow = new AtomicInteger();
    private volatile boolean isFailing;
    private volatile ServiceInstance instance;
    private volatile int weight;
    private volatile double capacity;
    private volatile double share;
    private volatile int place = NOWHERE;

    Member(ServiceInstance instance, Pool pool, AtomicInteger allOpen) {
        this.id = instance.id();
        this.seed = Hash.of(id);
        this.pool = pool;
        this.allOpen = allOpen;
        update(instance);
    }

    /** Updates the member with its present registration. */
    void update(ServiceInstance newInstance) {
        instance = newInstance;
        weight = newInstance.weight();
    }

    /** Whether an instance is this one, and not another with the same id. */
    boolean isSame(ServiceInstance other) {
        ServiceInstance known = instance;
        return known.port() == other.port() && known.address().equals(other.address());
    }

    String id() {
        return id;
    }

    /** A number that differs between instances and is the same in each process. */
    long seed() {
        return seed;
    }

    ServiceInstance instance() {
        return instance;
    }

    int weight() {
        return weight;
    }

    /** The relative capacity: the weight, reduced during a slow start. */
    double capacity() {
        return capacity;
    }

    void setCapacity(double newCapacity) {
        capacity = newCapacity;
    }

    /** The relative number of calls that it should get: its capacity, unless a zone is preferred. */
    double share() {
        return share;
    }

    void setShare(double newShare) {
        share = newShare;
    }

    /** One of the two constants, or its position in the {@link Amendments}. */
    int place() {
        return place;
    }

    void setPlace(int newPlace) {
        place = newPlace;
    }

    int open() {
        return open.get();
    }

    void begin() {
        open.incrementAndGet();
        if (allOpen != null) {
            allOpen.incrementAndGet();
        }
    }

    void end() {
        open.decrementAndGet();
        if (allOpen != null) {
            allOpen.decrementAndGet();
        }
    }

    void answered() {
        // Write only if necessary, because each write takes the cache line from other threads.
        if (failuresInARow.get() != 0) {
            failuresInARow.set(0);
        }
        if (isFailing) {
            isFailing = false;
        }
    }

    void failed() {
        int failures = failuresInARow.incrementAndGet();
        if (failures >= FAILURES_OF_FAILING) {
            isFailing = true;
        }
        pool.failed(this, failures);
    }

    /** Whether its last calls have failed. Only a response changes that, not the end of an ejection. */
    boolean isFailing() {
        return isFailing;
    }

    /** Restarts the count toward its next ejection. */
    void resetFailures() {
        failuresInARow.set(0);
    }

    /** Ends its ejection, if it is ejected. */
    void readmit() {
        pool.readmit(this);
    }
}
