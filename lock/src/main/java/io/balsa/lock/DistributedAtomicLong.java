package io.balsa.lock;

import io.balsa.statemachine.session.CounterOverflowException;
import io.balsa.statemachine.session.CounterUpdate;
import io.balsa.statemachine.session.CounterValue;
import io.balsa.statemachine.session.Counters;
import io.balsa.statemachine.session.Session;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A whole number of 64 bits that all clients of a Balsa cluster share, as {@link java.util.concurrent.atomic.AtomicLong} is
 * shared by threads.
 *
 * <p>Its first value is 0, and it outlives the session. Reads and updates are linearizable. Each update takes effect once, even
 * if its answer is lost and it is sent again. The exception of a failed update says whether it may have taken effect: see
 * {@link io.balsa.raft.client.NotAppliedException} and {@link io.balsa.raft.client.OutcomeUnknownException}. A sum of more than
 * 64 bits is refused by {@link CounterOverflowException}; an {@code AtomicLong} would wrap around.
 *
 * <p>A call fails when it has made no progress for the session's request timeout. Thread-safe.
 */
public final class DistributedAtomicLong {
    private final Counters counters;
    private final String name;

    private DistributedAtomicLong(Counters counters, String name) {
        this.counters = counters;
        this.name = Objects.requireNonNull(name, "name");
    }

    /**
     * The number with a name. All objects with the same name share one value.
     *
     * @param name 1 to 512 bytes. Latches have a namespace of their own
     */
    public static DistributedAtomicLong on(Session session, String name) {
        return new DistributedAtomicLong(session.counters(), name);
    }

    /** The name. */
    public String name() {
        return name;
    }

    /** Reads the value. */
    public long get() {
        return counters.get(name).value();
    }

    /** Like {@link #get}. */
    public CompletableFuture<Long> getAsync() {
        return counters.getAsync(name).thenApply(CounterValue::value);
    }

    /** Sets the value. */
    public void set(long value) {
        counters.set(name, value);
    }

    /** Like {@link #set}. */
    public CompletableFuture<Void> setAsync(long value) {
        return counters.setAsync(name, value).thenAccept(update -> {});
    }

    /** Sets the value and returns the previous one. */
    public long getAndSet(long value) {
        return counters.set(name, value).before();
    }

    /** Like {@link #getAndSet}. */
    public CompletableFuture<Long> getAndSetAsync(long value) {
        return counters.setAsync(name, value).thenApply(CounterUpdate::before);
    }

    /**
     * Sets the value if the present one is as expected.
     *
     * @return whether the value was set
     */
    public boolean compareAndSet(long expected, long newValue) {
        return counters.compareAndSet(name, expected, newValue).applied();
    }

    /** Like {@link #compareAndSet}. */
    public CompletableFuture<Boolean> compareAndSetAsync(long expected, long newValue) {
        return counters.compareAndSetAsync(name, expected, newValue).thenApply(CounterUpdate::applied);
    }

    /**
     * Adds a number and returns the sum.
     *
     * @param delta what to add, also less than 0
     * @throws CounterOverflowException if the sum has more than 64 bits; the value has not changed
     */
    public long addAndGet(long delta) {
        return counters.add(name, delta).after();
    }

    /** Like {@link #addAndGet}. */
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return counters.addAsync(name, delta).thenApply(CounterUpdate::after);
    }

    /**
     * Adds a number and returns the previous value.
     *
     * @param delta what to add, also less than 0
     * @throws CounterOverflowException if the sum has more than 64 bits; the value has not changed
     */
    public long getAndAdd(long delta) {
        return counters.add(name, delta).before();
    }

    /** Like {@link #getAndAdd}. */
    public CompletableFuture<Long> getAndAddAsync(long delta) {
        return counters.addAsync(name, delta).thenApply(CounterUpdate::before);
    }

    /** Adds 1 and returns the sum. */
    public long incrementAndGet() {
        return addAndGet(1);
    }

    /** Like {@link #incrementAndGet}. */
    public CompletableFuture<Long> incrementAndGetAsync() {
        return addAndGetAsync(1);
    }

    /** Subtracts 1 and returns the result. */
    public long decrementAndGet() {
        return addAndGet(-1);
    }

    /** Like {@link #decrementAndGet}. */
    public CompletableFuture<Long> decrementAndGetAsync() {
        return addAndGetAsync(-1);
    }

    /**
     * Adds a number, unless the sum would be below a floor.
     *
     * @param delta what to add, also less than 0
     * @param floor the smallest sum
     * @return the sum; empty if it would be below the floor, and the value has not changed
     * @throws CounterOverflowException if the sum is too large for 64 bits; the value has not changed
     */
    public OptionalLong tryAdd(long delta, long floor) {
        return sumOf(counters.add(name, delta, floor));
    }

    /** Like {@link #tryAdd}. */
    public CompletableFuture<OptionalLong> tryAddAsync(long delta, long floor) {
        return counters.addAsync(name, delta, floor).thenApply(DistributedAtomicLong::sumOf);
    }

    private static OptionalLong sumOf(CounterUpdate update) {
        return update.applied() ? OptionalLong.of(update.after()) : OptionalLong.empty();
    }

    /**
     * Resets the value to 0, and frees its memory in the cluster.
     *
     * @return whether the value was another than 0
     */
    public boolean delete() {
        return counters.delete(name);
    }

    /** Like {@link #delete}. */
    public CompletableFuture<Boolean> deleteAsync() {
        return counters.deleteAsync(name);
    }

    @Override
    public String toString() {
        return "atomic long '" + name + "'";
    }
}
