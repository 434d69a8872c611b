package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.parked.BarrierArrival;
import io.balsa.statemachine.internal.client.parked.ClusterWait;
import io.balsa.statemachine.internal.client.wire.RequestChecks;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.ArriveAtBarrier;
import io.balsa.statemachine.internal.proto.GetBarrier;
import io.balsa.statemachine.session.BarrierInfo;
import io.balsa.statemachine.session.Barriers;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** The barriers of a session. */
public final class SessionBarriers implements Barriers {
    private final Engine engine;
    private final AtomicLong lastHolder = new AtomicLong();

    public SessionBarriers(Engine engine) {
        this.engine = engine;
    }

    @Override
    public OptionalLong arrive(String name, int parties, Duration wait) {
        return arrival(name, parties, wait, Runnable::run).join();
    }

    @Override
    public CompletableFuture<OptionalLong> arriveAsync(String name, int parties, Duration wait) {
        return ClusterWait.start(
                () -> arrival(name, parties, wait, engine.runtime().callbacks()));
    }

    private BarrierArrival arrival(String name, int parties, Duration wait, Executor callbacks) {
        BarrierArrival arrival =
                new BarrierArrival(engine, name, parties, wait, lastHolder::incrementAndGet, callbacks);
        RequestChecks.command(
                        arrival.what,
                        command -> command.setArriveAtBarrier(
                                ArriveAtBarrier.newBuilder().setName(name)))
                .ifPresent(refusal -> {
                    throw refusal;
                });
        return arrival;
    }

    @Override
    public BarrierInfo show(String name) {
        return engine.commands().await(info(name), showing(name));
    }

    @Override
    public CompletableFuture<BarrierInfo> showAsync(String name) {
        return engine.deliver(info(name));
    }

    private CompletableFuture<BarrierInfo> info(String name) {
        return engine.read(
                        ReadConsistency.LINEARIZABLE,
                        query -> query.setGetBarrier(GetBarrier.newBuilder().setName(name)),
                        showing(name))
                .thenApply(answer -> {
                    if (!answer.hasBarrierState()) {
                        throw Wire.unexpected(showing(name), answer.getAnswerCase());
                    }
                    return new BarrierInfo(
                            name,
                            answer.getBarrierState().getParties(),
                            answer.getBarrierState().getWaiting());
                });
    }

    private static String showing(String name) {
        return "show barrier '" + name + "'";
    }
}
