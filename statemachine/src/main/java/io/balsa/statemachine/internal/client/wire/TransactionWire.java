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
        if (condition instanceof Condition.KeyExists key) {
            message.setKey(KeyCondition.newBuilder().setKey(key.key()).setExists(key.exists()));
        } else if (condition instanceof Condition.KeyHasRevision key) {
            message.setKey(KeyCondition.newBuilder().setKey(key.key()).setRevision(key.revision()));
        } else if (condition instanceof Condition.KeyHasVersion key) {
            message.setKey(KeyCondition.newBuilder().setKey(key.key()).setVersion(key.version()));
        } else if (condition instanceof Condition.KeyHasValue key) {
            message.setKey(KeyCondition.newBuilder().setKey(key.key()).setValue(RequestChecks.value(key.value())));
        } else if (condition instanceof Condition.KeysUnchanged keys) {
            message.setKeys(KeysCondition.newBuilder()
                    .setPrefix(keys.prefix())
                    .setRevision(keys.revision())
                    .setCount(keys.count()));
        } else if (condition instanceof Condition.LockFree lock) {
            message.setLock(LockCondition.newBuilder().setName(lock.name()).setFree(true));
        } else if (condition instanceof Condition.LockHeld held) {
            message.setLock(LockCondition.newBuilder()
                    .setName(held.lock().name())
                    .setHeldBy(LockCondition.Holder.newBuilder()
                            .setSession(held.lock().session())
                            .setHolder(held.lock().holder())
                            .setToken(held.lock().token())));
        } else if (condition instanceof Condition.CounterIs counter) {
            message.setCounter(on(counter.counter()).setValue(counter.value()));
        } else if (condition instanceof Condition.CounterAtLeast counter) {
            message.setCounter(on(counter.counter()).setAtLeast(counter.value()));
        } else if (condition instanceof Condition.ServiceRegistered service) {
            message.setService(on(service.name(), service.id()).setExists(service.registered()));
        } else if (condition instanceof Condition.ServiceHasRegistration service) {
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
        if (action instanceof Action.Put put) {
            Put.Builder command = Put.newBuilder().setKey(put.key()).setValue(RequestChecks.value(put.value()));
            put.lifetime().ifPresent(lifetime -> command.setLifetime(Wire.lifetime(lifetime)));
            message.setPut(command);
        } else if (action instanceof Action.Delete delete) {
            message.setDelete(Delete.newBuilder().setKey(delete.key()));
        } else if (action instanceof Action.Get get) {
            message.setGetKey(GetKey.newBuilder().setKey(get.key()));
        } else if (action instanceof Action.GetCounter get) {
            message.setGetCounter(GetCounter.newBuilder()
                    .setKind(kind(get.counter()))
                    .setName(get.counter().name()));
        } else if (action instanceof Action.Add add) {
            AddToCounter.Builder change = AddToCounter.newBuilder().setDelta(add.delta());
            add.floor().ifPresent(floor -> change.setHasFloor(true).setFloor(floor));
            message.setUpdateCounter(update(add.counter()).setAdd(change));
        } else if (action instanceof Action.SetCounter set) {
            message.setUpdateCounter(update(set.counter()).setSet(set.value()));
        } else if (action instanceof Action.Acquire acquire) {
            message.setAcquireLock(LockWire.acquire(acquire.request(), holders.getAsLong(), 0));
        } else if (action instanceof Action.Release release) {
            message.setReleaseLock(ReleaseLock.newBuilder()
                    .setName(release.lock().name())
                    .setOwnerSession(release.lock().session())
                    .setHolder(release.lock().holder())
                    .setToken(release.lock().token()));
        } else if (action instanceof Action.Register register) {
            message.setRegisterService(RegisterService.newBuilder().setInstance(Wire.toProto(register.instance())));
        } else if (action instanceof Action.Deregister deregister) {
            message.setDeregisterService(
                    DeregisterService.newBuilder().setName(deregister.name()).setId(deregister.id()));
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
        if (action instanceof Action.Put put && done.hasWritten()) {
            return new ActionResult.Written(put.key());
        } else if (action instanceof Action.Delete delete && done.hasDeleted()) {
            return new ActionResult.Deleted(delete.key(), done.getDeleted().getExisted());
        } else if (action instanceof Action.Get get && result.hasKeyState()) {
            return new ActionResult.Found(get.key(), Wire.keyValue(get.key(), result.getKeyState()));
        } else if (action instanceof Action.GetCounter get && result.hasCounterState()) {
            long value = result.getCounterState().getValue();
            return new ActionResult.Counted(get.counter(), value, value);
        } else if (action instanceof Action.Add add && done.hasCounterUpdated()) {
            return counted(add.counter(), done);
        } else if (action instanceof Action.SetCounter set && done.hasCounterUpdated()) {
            return counted(set.counter(), done);
        } else if (action instanceof Action.Acquire acquire && done.hasLockGranted()) {
            LockId id = new LockId(
                    acquire.request().name(),
                    outcome.session(),
                    sent.getAcquireLock().getHolder(),
                    done.getLockGranted().getToken());
            return new ActionResult.Acquired(new LockGrant(id, acquire.request().ttl(), outcome.sentNanos()));
        } else if (action instanceof Action.Release release && done.hasLockReleased()) {
            return new ActionResult.Released(
                    release.lock(), done.getLockReleased().getRemainingCount());
        } else if (action instanceof Action.Register register && done.hasServiceRegistered()) {
            return new ActionResult.Registered(
                    register.instance().name(), register.instance().id());
        } else if (action instanceof Action.Deregister deregister && done.hasServiceDeregistered()) {
            return new ActionResult.Deregistered(
                    deregister.name(),
                    deregister.id(),
                    done.getServiceDeregistered().getExisted());
        }
        throw Wire.unexpected(WHAT, result.getResultCase() + " for " + action);
    }

    private static ActionResult.Counted counted(CounterName counter, Result done) {
        return new ActionResult.Counted(
                counter,
                done.getCounterUpdated().getBefore(),
                done.getCounterUpdated().getAfter());
    }
}
