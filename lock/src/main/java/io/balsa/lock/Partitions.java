package io.balsa.lock;

import io.balsa.lock.internal.partition.GroupChanges;
import io.balsa.lock.internal.partition.GroupKeys;
import io.balsa.lock.internal.partition.Instance;
import io.balsa.lock.internal.partition.PartitionThreads;
import io.balsa.lock.internal.partition.Settings;
import io.balsa.lock.internal.partition.Work;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.statemachine.internal.client.SessionMachines;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Spreads numbered partitions of work evenly over the live instances of an application. Each has at most one owner, and a fencing token.
 *
 * <pre>{@code
 * try (Partitions outbox = Partitions.of(session, "outbox", 64).join(partition -> {
 *     for (long at = partition.checkpoint().orElse(0); partition.isOwned(); ) {
 *         at = relay(partition.number(), at, partition.token());
 *         partition.checkpoint(at);
 *     }
 * })) { … }
 * }</pre>
 *
 * <p>Partitions belong to the session. If it is lost they are revoked, and the instance joins again with the next one. The group's state is in the keys
 * under {@code partition/NAME/}, which the user must be allowed to write. Thread-safe.
 *
 * <p>Groups with fewer than four partitions per instance are balanced together, if the same sessions have joined them. Code
 * that throws is retried with a backoff of 100 ms to 30 s.
 *
 * <p>A full state stops no handover or checkpoint, since the keys under {@code partition/} have a reserve. If that is full too,
 * idle partitions show as unowned.
 *
 * <p>The number of partitions changes when all instances ask for the same new one. After an outage, a canary may be back first.
 * So instances that are at most half as many as those that asked for the old number wait for 5 minutes, with a warning. Their
 * change, and that of a single instance, is reverted if the others return. Each instance logs a warning about the partitions
 * that a smaller number drops.
 */
public final class Partitions implements AutoCloseable {
    /** The largest number of partitions in a group. */
    public static final int MAX_COUNT = 16_384;

    private final Session session;
    private final Settings settings;
    private final PartitionThreads threads;
    private final Instance instance;

    private Partitions(Session session, Settings settings, Work work) {
        this.session = session;
        this.settings = settings;
        this.threads = new PartitionThreads(
                SessionMachines.of(session), settings.keys().name());
        this.instance = new Instance(session, settings, work, threads);
    }

    /**
     * Describes an instance of a group. Nothing is sent until {@code join}.
     *
     * @param name of the group: 1 to 128 bytes in UTF-8, without slashes and control characters
     * @param count the number of partitions, 1 to {@value #MAX_COUNT}. If the group has another number, it changes once all instances ask for this one
     * @throws IllegalArgumentException if the name or the count is invalid
     */
    public static Builder of(Session session, String name, int count) {
        return new Builder(session, name, count);
    }

    /** The options of an instance. Not thread-safe. */
    public static final class Builder {
        private final Session session;
        private final GroupKeys keys;
        private final int count;
        private Optional<String> id = Optional.empty();
        private Duration restartWait = Duration.ZERO;
        private Duration revocationTimeout = Duration.ofSeconds(10);
        private BiConsumer<Partition, Throwable> onFailure = (partition, failure) -> {};

        private Builder(Session session, String name, int count) {
            this.session = Objects.requireNonNull(session, "session");
            this.keys = new GroupKeys(name);
            this.count = keys.requireCount(count);
        }

        /**
         * Gives the instance an id that outlasts a restart, such as the name of a StatefulSet's pod, but not of a Deployment's. While two live instances have the same id, the
         * later one is a standby without partitions.
         *
         * @param stableId 1 to 128 bytes in UTF-8, without control characters
         * @param wait how long its partitions stay unowned after it has left or its session has expired; zero to 24 h
         * @throws IllegalArgumentException if either is invalid
         */
        public Builder instanceId(String stableId, Duration wait) {
            GroupKeys.requireText("the id of an instance", stableId);
            Durations.requireBetween(Duration.ZERO, Duration.ofDays(1), "the wait for a restart", wait);
            id = Optional.of(stableId);
            restartWait = wait;
            return this;
        }

        /**
         * How long a revocation may take; 10 s by default. Then its thread is interrupted, its checkpoints are rejected, and the next owner starts.
         *
         * @throws IllegalArgumentException unless it is from 1 ms to 24 h
         */
        public Builder revocationTimeout(Duration timeout) {
            Durations.requireBetween(Duration.ofMillis(1), Duration.ofDays(1), "the revocation timeout", timeout);
            revocationTimeout = timeout;
            return this;
        }

        /**
         * Reports what the worker or the listener throws, and a {@link java.util.concurrent.TimeoutException} if a revocation times out. Both are also
         * logged. It is called on a pool, and may block; meanwhile it is not called for the retries of that partition.
         */
        public Builder onFailure(BiConsumer<Partition, Throwable> listener) {
            onFailure = Objects.requireNonNull(listener, "listener");
            return this;
        }

        /**
         * Joins the group, and runs a worker on a new thread for each partition of this instance. It does not wait for partitions. If the cluster
         * is unreachable, it returns after at most the request timeout, and joins in the background.
         *
         * @throws AccessDeniedException if the user may not write the group's keys
         * @throws InvalidRequestException if the cluster's version has no transactions
         * @throws IllegalStateException if the session is closed
         */
        public Partitions join(PartitionWorker worker) {
            return join(Work.of(worker));
        }

        /** Like {@link #join(PartitionWorker)}, with callbacks instead of a thread per partition. */
        public Partitions join(PartitionListener listener) {
            return join(Work.of(listener));
        }

        private Partitions join(Work work) {
            if (session.state() == SessionState.CLOSED) {
                throw new IllegalStateException(
                        "can't join the partitions '" + keys.name() + "': the session is closed");
            }
            Partitions joined = new Partitions(
                    session, new Settings(keys, count, id, restartWait, revocationTimeout, onFailure), work);
            joined.start();
            return joined;
        }
    }

    private void start() {
        instance.start();
        if (session.state() == SessionState.CONNECTED
                && Uninterrupted.await(instance.firstResponse(), timeoutNanos())) {
            Throwable failure = instance.firstResponse().join().orElse(null);
            if (failure instanceof AccessDeniedException || failure instanceof InvalidRequestException) {
                close();
                throw (RuntimeException) failure;
            }
        }
    }

    private long timeoutNanos() {
        return Durations.toNanos(session.options().requestTimeout());
    }

    /** The name of the group. */
    public String name() {
        return settings.keys().name();
    }

    /** The id that operators see: the stable one, or else the session's client name with a random suffix. */
    public String instanceId() {
        return instance.id();
    }

    /** The partitions that this instance owns now, by number. Sends no request. */
    public List<Partition> owned() {
        return instance.owned();
    }

    /** The current metrics. Sends no request. */
    public PartitionMetrics metrics() {
        return instance.metrics();
    }

    /**
     * Requests another number of partitions for the whole group, and returns before it is in effect. All partitions are revoked before any starts with the
     * new number. It lasts until all instances ask for a number other than the one on which they last agreed.
     *
     * @throws IllegalArgumentException unless the count is from 1 to {@value #MAX_COUNT}
     * @throws io.balsa.raft.client.RequestException if the cluster does not confirm the request
     */
    public void resize(int count) {
        GroupKeys keys = settings.keys();
        session.keyValues().put(keys.resize(), String.valueOf(keys.requireCount(count)));
    }

    /**
     * Moves the partitions of an instance to the others, and returns before they have moved. It gets none for a time, unless no other instance
     * lives. If the instance is away, this only ends the wait for its restart.
     *
     * @param duration up to 24 h; zero ends an eviction
     * @throws IllegalArgumentException if the id or the duration is invalid
     * @throws java.util.NoSuchElementException if the group has no such instance
     * @throws io.balsa.raft.client.RequestException if the cluster does not confirm the request
     */
    public void evict(String instanceId, Duration duration) {
        GroupKeys keys = settings.keys();
        GroupChanges.Change change =
                new GroupChanges(keys, session.keyValues().get(keys.plan())).evict(instanceId, duration);
        session.transaction().then(change.action()).commit();
    }

    /**
     * Revokes all partitions and leaves the group. It waits for the revocations, for at most their timeout, and then for the cluster, for at most the
     * request timeout. Called from a worker or a listener, it does not wait. Close the session afterwards.
     */
    @Override
    public void close() {
        instance.leave();
        if (!threads.isCaller()) {
            Uninterrupted.await(instance.revoked(), Durations.toNanos(settings.revocationTimeout()));
            Uninterrupted.await(instance.left(), timeoutNanos());
        }
    }
}
