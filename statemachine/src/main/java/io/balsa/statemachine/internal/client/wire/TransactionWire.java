package io.balsa.statemachine.internal.client.wire;

import io.balsa.statemachine.internal.proto.AddToCounter;
import io.balsa.statemachine.internal.proto.CounterCondition;
import io.balsa.statemachine.internal.proto.CounterKind;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.DeregisterService;
import io.balsa.statemachine.internal.proto.GetCounter;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.KeyCondition;
import io.balsa.statemachine.internal.proto.KeysCondition;
import io.balsa.statemachine.internal.proto.LockCondition;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.ServiceCondition;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.session.LockGrant;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.transaction.Action;
import io.balsa.statemachine.transaction.ActionResult;
import io.balsa.statemachine.transaction.Condition;
import io.balsa.statemachine.transaction.CounterName;
import java.util.function.LongSupplier;

/** Converts conditions and actions of transactions between the API and the protocol (state.proto). */
public final class TransactionWire {
    /** What messages call a transaction. */
    public static final String WHAT = "the transaction";

    private TransactionWire() {}

    public static io.balsa.statemachine.internal.proto.Condition toProto(Condition condition) {
        io.balsa.statemachine.internal.proto.Condition.Builder message =
                io.balsa.statemachine.internal.proto.Condition.newBuilder();
        switch (condition) {
            case Condition.KeyExists key ->
                message.setKey(KeyCondition.newBuilder().setKey(key.key()).setExists(key.exists()));
            case Condition.KeyHasRevision key ->
                message.setKey(KeyCondition.newBuilder().setKey(key.key()).setRevision(key.revision()));
            case Condition.KeyHasVersion key ->
                message.setKey(KeyCondition.newBuilder().setKey(key.key()).setVersion(key.version()));
            case Condition.KeyHasValue key ->
                message.setKey(KeyCondition.newBuilder().setKey(key.key()).setValue(RequestChecks.value(key.value())));
            case Condition.KeysUnchanged keys ->
                message.setKeys(KeysCondition.newBuilder()
                        .setPrefix(keys.prefix())
                        .setRevision(keys.revision())
                        .setCount(keys.count()));
            case Condition.LockFree lock ->
                message.setLock(LockCondition.newBuilder().setName(lock.name()).setFree(true));
            case Condition.LockHeld(LockId lock) ->
                message.setLock(LockCondition.newBuilder()
                        .setName(lock.name())
                        .setHeldBy(LockCondition.Holder.newBuilder()
                                .setSession(lock.session())
                                .setHolder(lock.holder())
                                .setToken(lock.token())));
            case Condition.CounterIs counter ->
                message.setCounter(on(counter.counter()).setValue(counter.value()));
            case Condition.CounterAtLeast counter ->
                message.setCounter(on(counter.counter()).setAtLeast(counter.value()));
            case Condition.ServiceRegistered service ->
                message.setService(on(service.name(), service.id()).setExists(service.registered()));
            case Condition.ServiceHasRegistration service ->
                message.setService(on(service.name(), service.id()).setRegistrationIndex(service.index()));
        }
        return message.build();
    }

    private static CounterCondition.Builder on(CounterName counter) {
        return CounterCondition.newBuilder().setKind(kind(counter)).setName(counter.name());
    }

    private static ServiceCondition.Builder on(String name, String id) {
        return ServiceCondition.newBuilder().setName(name).setId(id);
    }

    private static CounterKind kind(CounterName counter) {
        return counter.isLatch() ? CounterKind.COUNTER_KIND_LATCH : CounterKind.COUNTER_KIND_ATOMIC_LONG;
    }

    /** Converts an action; {@code holders} gives the next unused holder number of the session. */
    public static io.balsa.statemachine.internal.proto.Action toProto(Action action, LongSupplier holders) {
        io.balsa.statemachine.internal.proto.Action.Builder message =
                io.balsa.statemachine.internal.proto.Action.newBuilder();
        switch (action) {
            case Action.Put put -> {
                Put.Builder command = Put.newBuilder().setKey(put.key()).setValue(RequestChecks.value(put.value()));
                put.lifetime().ifPresent(lifetime -> command.setLifetime(Wire.lifetime(lifetime)));
                message.setPut(command);
            }
            case Action.Delete delete -> message.setDelete(Delete.newBuilder().setKey(delete.key()));
            case Action.Get get -> message.setGetKey(GetKey.newBuilder().setKey(get.key()));
            case Action.GetCounter(CounterName counter) ->
                message.setGetCounter(
                        GetCounter.newBuilder().setKind(kind(counter)).setName(counter.name()));
            case Action.Add add -> {
                AddToCounter.Builder change = AddToCounter.newBuilder().setDelta(add.delta());
                add.floor().ifPresent(floor -> change.setHasFloor(true).setFloor(floor));
                message.setUpdateCounter(update(add.counter()).setAdd(change));
            }
            case Action.SetCounter set ->
                message.setUpdateCounter(update(set.counter()).setSet(set.value()));
            case Action.Acquire acquire ->
                message.setAcquireLock(LockWire.acquire(acquire.request(), holders.getAsLong(), 0));
            case Action.Release(LockId lock) ->
                message.setReleaseLock(ReleaseLock.newBuilder()
                        .setName(lock.name())
                        .setOwnerSession(lock.session())
                        .setHolder(lock.holder())
                        .setToken(lock.token()));
            case Action.Register register ->
                message.setRegisterService(RegisterService.newBuilder().setInstance(Wire.toProto(register.instance())));
            case Action.Deregister deregister ->
                message.setDeregisterService(DeregisterService.newBuilder()
                        .setName(deregister.name())
                        .setId(deregister.id()));
        }
        return message.build();
    }

    private static UpdateCounter.Builder update(CounterName counter) {
        return UpdateCounter.newBuilder().setKind(kind(counter)).setName(counter.name());
    }

    /**
     * What an action has done.
     *
     * @param sent the action in the protocol
     */
    public static ActionResult result(
            Action action,
            io.balsa.statemachine.internal.proto.Action sent,
            io.balsa.statemachine.internal.proto.ActionResult result,
            Outcome outcome) {
        Result done = result.getCommand();
        if (!isResultOf(action, result)) {
            throw Wire.unexpected(WHAT, result.getResultCase() + " for " + action);
        }
        return switch (action) {
            case Action.Put put -> new ActionResult.Written(put.key());
            case Action.Delete delete ->
                new ActionResult.Deleted(delete.key(), done.getDeleted().getExisted());
            case Action.Get get -> new ActionResult.Found(get.key(), Wire.keyValue(get.key(), result.getKeyState()));
            case Action.GetCounter get -> {
                long value = result.getCounterState().getValue();
                yield new ActionResult.Counted(get.counter(), value, value);
            }
            case Action.Add add -> counted(add.counter(), done);
            case Action.SetCounter set -> counted(set.counter(), done);
            case Action.Acquire acquire -> {
                LockId id = new LockId(
                        acquire.request().name(),
                        outcome.session(),
                        sent.getAcquireLock().getHolder(),
                        done.getLockGranted().getToken());
                yield new ActionResult.Acquired(
                        new LockGrant(id, acquire.request().ttl(), outcome.sentNanos()));
            }
            case Action.Release release ->
                new ActionResult.Released(release.lock(), done.getLockReleased().getRemainingCount());
            case Action.Register register ->
                new ActionResult.Registered(
                        register.instance().name(), register.instance().id());
            case Action.Deregister deregister ->
                new ActionResult.Deregistered(
                        deregister.name(),
                        deregister.id(),
                        done.getServiceDeregistered().getExisted());
        };
    }

    private static boolean isResultOf(Action action, io.balsa.statemachine.internal.proto.ActionResult result) {
        Result done = result.getCommand();
        return switch (action) {
            case Action.Put _ -> done.hasWritten();
            case Action.Delete _ -> done.hasDeleted();
            case Action.Get _ -> result.hasKeyState();
            case Action.GetCounter _ -> result.hasCounterState();
            case Action.Add _, Action.SetCounter _ -> done.hasCounterUpdated();
            case Action.Acquire _ -> done.hasLockGranted();
            case Action.Release _ -> done.hasLockReleased();
            case Action.Register _ -> done.hasServiceRegistered();
            case Action.Deregister _ -> done.hasServiceDeregistered();
        };
    }

    private static ActionResult.Counted counted(CounterName counter, Result done) {
        return new ActionResult.Counted(
                counter,
                done.getCounterUpdated().getBefore(),
                done.getCounterUpdated().getAfter());
    }
}
