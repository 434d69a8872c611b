package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.port.Backoff;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Does once per client what each watch would otherwise do for itself, so that traffic does not grow with the number of idle watches.
 *
 * <ul>
 *   <li>A probe asks the leader for its log index, and each server with watches whether it has come as far. A server that is cut off from the
 *       others looks just like one without changes, so its watches move to the leader.
 *   <li>Failed watches queue for their retry. A few go after each backoff, and each success releases more.
 * </ul>
 *
 * <p>Its state belongs to the {@link Loop}. The public methods may be called from any thread.
 */
public final class ParkedQueries {
    private static final Log LOG = Log.of(ParkedQueries.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long AVOID_FOLLOWERS_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Backoff BACKOFF = Backoff.ofMillis(50, 1_000);
    private static final int RETRIES_PER_BACKOFF = 32;
    private static final int RETRIES_PER_SUCCESS = 2;
    private static final String WHAT = "check the watches";

    private final Engine engine;
    private final RaftClient client;
    private final Set<ParkedQuery> watches = new LinkedHashSet<>();
    private final Queue<CompletableFuture<Void>> retries = new ArrayDeque<>();

    // Each is null while its timer does not run.
    private Runnable cancelProbe;
    private Runnable cancelBackoff;

    private int backoffs;
    private long avoidFollowersUntilNanos;
    private long nextWarningNanos;

    /** The leader's index at the previous probe. Each healthy server has applied it by now. */
    private long dueIndex;

    private long dueIndexNanos;

    ParkedQueries(Engine engine, RaftClient client) {
        this.engine = engine;
        this.client = client;
        this.avoidFollowersUntilNanos = engine.runtime().nanoTime();
        this.dueIndexNanos = avoidFollowersUntilNanos;
        this.nextWarningNanos = avoidFollowersUntilNanos;
    }

    /**
     * Creates a query that has not been sent.
     *
     * @param what its name in messages
     * @param minIndex the lowest log index of a response
     */
    public ParkedQuery query(String what, long minIndex) {
        return new ParkedQuery(engine, client, what, minIndex);
    }

    /** Completes in the loop when a watch may retry a request that has failed. The watch may cancel the future. */
    public CompletableFuture<Void> backOff() {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        engine.loop().run(() -> {
            retries.add(turn);
            scheduleRetries();
        });
        return turn;
    }

    private void scheduleRetries() {
        if (cancelBackoff == null && !retries.isEmpty()) {
            cancelBackoff = engine.loop().schedule(BACKOFF.delayNanos(backoffs++), () -> {
                cancelBackoff = null;
                release(RETRIES_PER_BACKOFF);
                scheduleRetries();
            });
        }
    }

    /** A server has sent its first response to a query. Later ones don't count, or a busy watch would set the pace for those that fail. */
    void served() {
        release(RETRIES_PER_SUCCESS);
        if (retries.isEmpty()) {
            backoffs = 0;
        }
    }

    private void release(int count) {
        for (int released = 0; released < count && !retries.isEmpty(); ) {
            released += retries.remove().complete(null) ? 1 : 0;
        }
    }

    /** A query beyond a limit retries until others end, which may be never. Its listener or caller hears nothing of that. */
    void warnOfLimit(RequestException rejection) {
        long nowNanos = engine.runtime().nanoTime();
        if (nowNanos - nextWarningNanos >= 0) {
            nextWarningNanos = nowNanos + WARNING_INTERVAL_NANOS;
            LOG.warn(
                    "watches or waits beyond a limit get no changes, and keep retrying until others are closed: {}",
                    rejection.getMessage());
        }
    }

    boolean avoidsFollowers() {
        return avoidFollowersUntilNanos - engine.runtime().nanoTime() > 0;
    }

    void add(ParkedQuery watch) {
        watches.add(watch);
        if (cancelProbe == null) {
            scheduleProbe();
        }
    }

    private void scheduleProbe() {
        if (cancelProbe != null) {
            cancelProbe.run();
        }
        cancelProbe = engine.loop().schedule(PROBE_NANOS, this::probe);
    }

    /** Restarts the timers; see {@link Loop#onFailure}. */
    void repair() {
        if (cancelBackoff != null) {
            cancelBackoff.run();
            cancelBackoff = null;
        }
        scheduleRetries();
        scheduleProbe();
    }

    void remove(ParkedQuery watch) {
        watches.remove(watch);
    }

    private void probe() {
        if (watches.isEmpty()) {
            cancelProbe = null;
            return;
        }
        long askedNanos = engine.runtime().nanoTime();
        // A later watch may have a cursor beyond the leader's response.
        List<ParkedQuery> earlier = List.copyOf(watches);
        engine.loop().when(engine.checkHistory(WHAT), (leaderIndex, failure) -> {
            if (failure == null) {
                earlier.forEach(watch -> watch.check(leaderIndex, askedNanos));
                checkServers(earlier, leaderIndex, askedNanos);
            }
            scheduleProbe();
        });
    }

    private void checkServers(List<ParkedQuery> checked, long leaderIndex, long askedNanos) {
        Map<String, List<ParkedQuery>> byServer = new LinkedHashMap<>();
        for (ParkedQuery watch : checked) {
            watch.server().ifPresent(server -> byServer.computeIfAbsent(server, key -> new ArrayList<>())
                    .add(watch));
        }
        long minApplied = Math.min(dueIndex, leaderIndex);
        long minAppliedNanos = dueIndexNanos;
        dueIndex = leaderIndex;
        dueIndexNanos = askedNanos;
        byServer.forEach((server, parked) -> engine.loop().when(engine.status(server), (status, failure) -> {
            if (failure == null && status.lastApplied() >= minApplied) {
                parked.forEach(
                        watch -> watch.confirm(status.lastApplied() >= leaderIndex ? askedNanos : minAppliedNanos));
            } else {
                avoidFollowersUntilNanos = engine.runtime().nanoTime() + AVOID_FOLLOWERS_NANOS;
                parked.forEach(ParkedQuery::move);
            }
        }));
    }
}
