package io.balsa.statemachine.internal.client.features;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.parked.ClusterWait;
import io.balsa.statemachine.internal.client.parked.CounterWait;
import io.balsa.statemachine.internal.client.reads.LockableReads;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.AddToCounter;
import io.balsa.statemachine.internal.proto.CompareAndSetCounter;
import io.balsa.statemachine.internal.proto.CounterKind;
import io.balsa.statemachine.internal.proto.CounterUpdated;
import io.balsa.statemachine.internal.proto.GetCounter;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.session.CounterUpdate;
import io.balsa.statemachine.session.CounterValue;
import io.balsa.statemachine.session.Counters;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The counters of one kind of a session. */
public final class SessionCounters implements Counters {
    private final Engine engine;
    private final CounterKind kind;

    public SessionCounters(Engine engine, CounterKind kind) {
        this.engine = engine;
        this.kind = kind;
    }

    @Override
    public CounterValue get(String name) {
        return get(name, ReadConsistency.LINEARIZABLE);
    }

    @Override
    public CounterValue get(String name, ReadConsistency consistency) {
        return engine.commands().await(read(name, consistency), reading(name));
    }

    @Override
    public CompletableFuture<CounterValue> getAsync(String name) {
        return getAsync(name, ReadConsistency.LINEARIZABLE);
    }

    @Override
    public CompletableFuture<CounterValue> getAsync(String name, ReadConsistency consistency) {
        return engine.deliver(read(name, consistency));
    }

    private CompletableFuture<CounterValue> read(String name, ReadConsistency consistency) {
        GetCounter query = GetCounter.newBuilder().setKind(kind).setName(name).build();
        return LockableReads.read(engine, consistency, builder -> builder.setGetCounter(query), reading(name))
                .thenApply(answer -> {
                    if (!answer.hasCounterState()) {
                        throw Wire.unexpected(reading(name), answer.getAnswerCase());
                    }
                    return new CounterValue(
                            answer.getCounterState().getValue(),
                            answer.getCounterState().getChangedIndex());
                });
    }

    private static String reading(String name) {
        return "get counter '" + name + "'";
    }

    @Override
    public CounterUpdate add(String name, long delta) {
        return call(adding(name, AddToCounter.newBuilder().setDelta(delta)));
    }

    @Override
    public CompletableFuture<CounterUpdate> addAsync(String name, long delta) {
        return submit(adding(name, AddToCounter.newBuilder().setDelta(delta)));
    }

    @Override
    public CounterUpdate add(String name, long delta, long floor) {
        return call(adding(
                name,
                AddToCounter.newBuilder().setDelta(delta).setHasFloor(true).setFloor(floor)));
    }

    @Override
    public CompletableFuture<CounterUpdate> addAsync(String name, long delta, long floor) {
        return submit(adding(
                name,
                AddToCounter.newBuilder().setDelta(delta).setHasFloor(true).setFloor(floor)));
    }

    private Operation adding(String name, AddToCounter.Builder change) {
        return update("add to counter '" + name + "'", name, command -> command.setAdd(change));
    }

    @Override
    public CounterUpdate set(String name, long value) {
        return call(setting(name, value));
    }

    @Override
    public CompletableFuture<CounterUpdate> setAsync(String name, long value) {
        return submit(setting(name, value));
    }

    private Operation setting(String name, long value) {
        return update("set counter '" + name + "'", name, command -> command.setSet(value));
    }

    @Override
    public CounterUpdate compareAndSet(String name, long expected, long newValue) {
        return call(comparing(name, expected, newValue));
    }

    @Override
    public CompletableFuture<CounterUpdate> compareAndSetAsync(String name, long expected, long newValue) {
        return submit(comparing(name, expected, newValue));
    }

    private Operation comparing(String name, long expected, long newValue) {
        return update(
                "compare-and-set counter '" + name + "'",
                name,
                command -> command.setCompareAndSet(
                        CompareAndSetCounter.newBuilder().setExpected(expected).setNewValue(newValue)));
    }

    @Override
    public boolean delete(String name) {
        return call(deleting(name)).before() != 0;
    }

    @Override
    public CompletableFuture<Boolean> deleteAsync(String name) {
        return engine.deliver(engine.commands()
                .submit(deleting(name))
                .thenApply(outcome -> updated(deleting(name), outcome).before() != 0));
    }

    private Operation deleting(String name) {
        return update("delete counter '" + name + "'", name, command -> command.setSet(0));
    }

    private Operation update(String what, String name, Consumer<UpdateCounter.Builder> change) {
        UpdateCounter.Builder command = UpdateCounter.newBuilder().setKind(kind).setName(name);
        change.accept(command);
        return new Operation(what, builder -> builder.setUpdateCounter(command));
    }

    private CounterUpdate call(Operation operation) {
        return updated(operation, engine.commands().call(operation));
    }

    private CompletableFuture<CounterUpdate> submit(Operation operation) {
        return engine.deliver(engine.commands().submit(operation).thenApply(outcome -> updated(operation, outcome)));
    }

    private static CounterUpdate updated(Operation operation, Outcome outcome) {
        if (!outcome.result().hasCounterUpdated()) {
            throw Wire.unexpected(operation.what(), outcome.result().getOutcomeCase());
        }
        CounterUpdated updated = outcome.result().getCounterUpdated();
        return new CounterUpdate(updated.getBefore(), updated.getAfter(), updated.getApplied());
    }

    @Override
    public boolean awaitAtMost(String name, long limit, Duration wait) {
        return new CounterWait(engine, kind, name, limit, wait, Runnable::run).join();
    }

    @Override
    public CompletableFuture<Boolean> awaitAtMostAsync(String name, long limit, Duration wait) {
        return ClusterWait.start(() -> new CounterWait(
                engine, kind, name, limit, wait, engine.runtime().callbacks()));
    }
}
