package io.balsa.cap;

import io.balsa.cap.availability.DegradationStrategy;
import io.balsa.cap.internal.availability.DegradableReads;
import io.balsa.cap.internal.manager.Refusals;
import io.balsa.cap.internal.session.GuardedCalls;
import io.balsa.cap.internal.session.LeveledKeyValues;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.session.KeyValue;
import io.balsa.statemachine.session.KeyValues;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.Session;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A session at a node with a {@link CapManager}: each request has a {@link ConsistencyLevel}, and one that the node can't serve now fails at
 * once, instead of waiting for the cluster to come together.
 *
 * <ul>
 *   <li>A request that needs a quorum fails with a {@link NoQuorumException} while the node has none. One that was under way when the quorum
 *       was lost fails then: a write with an {@link io.balsa.raft.client.OutcomeUnknownException}.
 *   <li>A read that names no level has that of the options. While the node is degraded, the degradation strategy serves it.
 *   <li>A read that names a level keeps it.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class CapSession implements AutoCloseable {
    private final Session session;
    private final CapManager manager;
    private final GuardedCalls calls;
    private final KeyValues keyValues;

    /** @param session of the manager's node; not closed by this */
    public CapSession(Session session, CapManager manager) {
        this(session, manager, Optional.empty());
    }

    /**
     * The same with another backend for {@link DegradationStrategy#FALLBACK}.
     *
     * @param fallback read while the node is degraded
     * @throws IllegalArgumentException if the options ask for a fallback, and there is none
     */
    public CapSession(Session session, CapManager manager, Optional<KeyValues> fallback) {
        this.session = session;
        this.manager = manager;
        KeyValues values = session.keyValues();
        ConsistencyLevel level = manager.options().consistency().level();
        DegradationStrategy strategy =
                manager.options().availability().degradation().strategy();
        calls = new GuardedCalls(manager, SystemClock.INSTANCE::nanoTime);
        DegradableReads<String, Optional<KeyValue>> reads;
        try {
            reads = new DegradableReads<>(
                    strategy,
                    manager.requests()::isDegraded,
                    key -> calls.call(level, false, () -> values.getAsync(key, level.readConsistency())),
                    key -> values.getAsync(key, ConsistencyLevel.EVENTUAL.readConsistency()),
                    fallback.map(other -> key -> other.getAsync(key, level.readConsistency())));
        } catch (IllegalArgumentException noFallback) {
            calls.close();
            throw noFallback;
        }
        keyValues = new LeveledKeyValues(values, calls, level, reads, () -> Refusals.ofDegraded(manager));
    }

    /**
     * The key-values. {@link KeyValues#get(String)} has the level of the options. For another one, name it:
     * {@code get(key, ConsistencyLevel.EVENTUAL.readConsistency())}.
     */
    public KeyValues keyValues() {
        return keyValues;
    }

    /** Lists the instances of a service in the replicated registry, at the level of the options. */
    public ServiceList discover(String service) {
        return discover(service, manager.options().consistency().level());
    }

    /** Lists the instances of a service in the replicated registry. */
    public ServiceList discover(String service, ConsistencyLevel level) {
        return GuardedCalls.await(
                calls.call(level, false, () -> session.services().discoverAsync(service, level.readConsistency())));
    }

    /**
     * Sends any request that needs a quorum, such as one for a lock: {@code strong(() -> session.locks().tryAcquireAsync(…))}. It may wait
     * for long: that does not count as slow ({@code slow_request}).
     *
     * <p>The request continues if the returned future times out, is cancelled or fails for lack of a quorum. No code would receive a lease
     * that is granted later, so release it within the request, as {@code withLockAsync} does.
     *
     * @return fails like the other requests of this class
     */
    public <T> CompletableFuture<T> strong(Supplier<CompletableFuture<T>> request) {
        return calls.callThatMayWait(request);
    }

    /** Gives up nothing that is under way, and leaves the session open. */
    @Override
    public void close() {
        calls.close();
    }
}
