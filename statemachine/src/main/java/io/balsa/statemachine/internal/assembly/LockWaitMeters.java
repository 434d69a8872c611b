package io.balsa.statemachine.internal.assembly;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.group.metrics.BoundMeters;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.ListLocks;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The metrics of {@code NodeMetrics} whose tags change: one for each of the locks that clients wait for longest.
 */
public final class LockWaitMeters {
    /** How many locks are shown at a time, since each name is a time series of its own. */
    static final int MAX_LOCKS = 100;

    /**
     * Of the waits below {@link #LASTING_MILLIS}, only this many are shown, because their names change often. Lasting
     * ones have their own limit, or the standbys of a few elections would hide a lock that is stuck.
     */
    static final int MAX_BRIEF_WAITS = 5;

    static final long LASTING_MILLIS = 60_000;

    /** Shorter waits are not shown, so that locks in usual use leave no time series behind. */
    static final long MIN_WAIT_MILLIS = 1_000;

    private static final long READ_TIMEOUT_MILLIS = 50;
    private static final double MILLIS_PER_SECOND = 1_000;
    private static final byte[] LONGEST_WAITS = Query.newBuilder()
            .setVersion(FormatVersions.QUERY)
            .setListLocks(ListLocks.newBuilder().setLongestWaits(true).setLimit(MAX_LOCKS))
            .build()
            .toByteArray();

    private final RunningNode node;
    private final BoundMeters.Family waits;

    /** When the first waiter of each shown lock began to wait, by {@link System#nanoTime}. The map is never changed. */
    private volatile Map<String, Long> sinceNanos = Map.of();

    public LockWaitMeters(RunningNode node, BoundMeters meters, Tags tags) {
        this.node = node;
        waits = meters.family(
                "balsa.state.lock.wait",
                "For how long the first waiter of a lock has waited; only the longest waits",
                "seconds",
                tags,
                "lock",
                this::waitedSeconds);
    }

    private double waitedSeconds(String lock) {
        Long since = sinceNanos.get(lock);
        return since == null ? 0 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since) / MILLIS_PER_SECOND;
    }

    public void measure() {
        longestWaits().ifPresent(locks -> {
            long nowNanos = System.nanoTime();
            Map<String, Long> current = shown(locks)
                    .collect(Collectors.toMap(
                            LockState::getName, lock -> nowNanos - TimeUnit.MILLISECONDS.toNanos(waitedMillis(lock))));
            sinceNanos = current;
            waits.show(current.keySet());
        });
    }

    /** @param locks the longest wait first */
    static Stream<LockState> shown(List<LockState> locks) {
        long lasting = locks.stream()
                .filter(lock -> waitedMillis(lock) >= LASTING_MILLIS)
                .count();
        return locks.stream()
                .filter(lock -> waitedMillis(lock) >= MIN_WAIT_MILLIS)
                .limit(lasting + MAX_BRIEF_WAITS);
    }

    /** 0 if a server of an older version stored the request without its time. */
    private static long waitedMillis(LockState lock) {
        long sinceMillis = lock.getWaiters(0).getSinceMillis();
        return sinceMillis == 0 ? 0 : lock.getNowMillis() - sinceMillis;
    }

    /** From the state of this node. Empty if the state machine is busy for longer than a registry should wait. */
    private Optional<List<LockState>> longestWaits() {
        if (!node.stateMachine().hasLockWaiters()) {
            return Optional.of(List.of());
        }
        try {
            ClientResponse response = node.raft()
                    .submit(new ClientRequest.Read(ReadConsistency.LOCAL, 0, LONGEST_WAITS, READ_TIMEOUT_MILLIS))
                    .get(READ_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            return response instanceof ClientResponse.Answer answer
                    ? Optional.of(
                            Answer.parseFrom(answer.answer()).getLockList().getLocksList())
                    : Optional.empty();
        } catch (TimeoutException busy) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | InvalidProtocolBufferException e) {
            throw new IllegalStateException("the node's own state machine gave no valid answer", e);
        }
    }
}
