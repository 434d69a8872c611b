package io.balsa.backends.internal.redis;

import io.balsa.backends.internal.base.Loop;
import io.balsa.backends.internal.redis.RedisChannels.Subscription;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.output.MapOutput;
import io.lettuce.core.output.ValueListOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.CommandType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Keeps track of what one sentinel says about a master. Polls it, and asks at once when it announces a step of a failover.
 *
 * <p>Used on the thread of its {@link Loop} only, except {@link #close}.
 */
// The loop handles every result.
@SuppressWarnings("FutureReturnValueIgnored")
final class Sentinel implements RedisChannels.Listener, AutoCloseable {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final List<String> EVENTS = List.of("+try-failover", "+promoted-slave", "+switch-master");
    private static final List<String> STATES_BEFORE_PROMOTION =
            List.of("wait_start", "select_slave", "send_slaveof_noone", "wait_promotion");

    /**
     * A sentinel's response.
     *
     * @param epoch grows with each failover; 0 if the sentinel's user may not read it
     * @param isPromoting whether a replica may stop replicating at any moment, and then miss what the master still acknowledges
     */
    record View(String host, int port, long epoch, boolean isPromoting) {
        boolean hasMasterOf(View other) {
            return other != null && host.equals(other.host) && port == other.port;
        }
    }

    private final String masterName;
    private final Loop loop;
    private final Runnable onResult;
    private final RedisRequests requests;
    private final RedisChannels channels;
    private View view;
    private String failure;

    /** @param onResult called after each response and each failure */
    Sentinel(RedisServers server, String masterName, Loop loop, Duration timeout, Runnable onResult) {
        this.masterName = masterName;
        this.loop = loop;
        this.onResult = onResult;
        requests = new RedisRequests(server, server::connect, loop, timeout, () -> {});
        channels = new RedisChannels(server, loop, timeout, this);
    }

    /** The response to the last request; null if there is none. */
    View view() {
        return view;
    }

    /** Why the last request failed; null if it did not. */
    String failure() {
        return failure;
    }

    /** Polls until the loop is closed. */
    void poll() {
        EVENTS.forEach(event -> channels.subscribe(new Subscription(event, false)));
        ask().whenComplete((done, failed) -> loop.schedule(POLL_NANOS, this::poll));
    }

    private CompletableFuture<View> ask() {
        // In this order, a new epoch never comes with an old address.
        return requests.once((redis, isWhole) -> send(redis, "MASTER", new MapOutput<>(StringCodec.UTF8))
                        .exceptionally(denied -> Map.of())
                        .thenCombine(
                                send(redis, "GET-MASTER-ADDR-BY-NAME", new ValueListOutput<>(StringCodec.UTF8)),
                                this::viewOf))
                .whenCompleteAsync(
                        (response, failed) -> {
                            view = response;
                            failure = failed == null ? null : failed.getMessage();
                            onResult.run();
                        },
                        loop);
    }

    private <T> CompletionStage<T> send(
            RedisClusterAsyncCommands<String, String> redis, String command, CommandOutput<String, String, T> output) {
        return redis.dispatch(
                CommandType.SENTINEL,
                output,
                new CommandArgs<>(StringCodec.UTF8).add(command).addValue(masterName));
    }

    private View viewOf(Map<String, String> state, List<String> address) {
        if (address.size() < 2) {
            throw new RedisCommandExecutionException("it monitors no such master; check the name in the URI");
        }
        boolean isPromoting = STATES_BEFORE_PROMOTION.contains(state.getOrDefault("failover-state", ""));
        long epoch = Long.parseLong(state.getOrDefault("config-epoch", "0"));
        return new View(address.get(0), Integer.parseInt(address.get(1)), epoch, isPromoting);
    }

    @Override
    public void published(Subscription subscription, String channel, String message) {
        ask();
    }

    @Override
    public void subscribed(Subscription subscription) {
        ask();
    }

    @Override
    public void close() {
        channels.close();
        requests.close();
    }
}
