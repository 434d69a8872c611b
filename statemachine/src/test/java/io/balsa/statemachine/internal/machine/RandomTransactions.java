package io.balsa.statemachine.internal.machine;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.AddToCounter;
import io.balsa.statemachine.internal.proto.CompareAndSetCounter;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.CounterCondition;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.DeregisterService;
import io.balsa.statemachine.internal.proto.GetCounter;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.KeyCondition;
import io.balsa.statemachine.internal.proto.KeysCondition;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.LockCondition;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.ServiceCondition;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import java.util.List;
import java.util.SplittableRandom;

/** Random transactions over few names. Most of their conditions hold. */
public final class RandomTransactions {
    private static final List<String> LOCKS = List.of("red", "green", "blue");
    private static final List<String> SERVICES = List.of("shop", "bank");

    private final SplittableRandom random;
    private final TestReplica replica;

    public RandomTransactions(SplittableRandom random, TestReplica replica) {
        this.random = random;
        this.replica = replica;
    }

    public Transact next(TestSession session) {
        Transact.Builder transact = Transact.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            transact.addConditions(condition());
        }
        for (int i = random.nextInt(5); i > 0; i--) {
            transact.addThen(action(session));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            transact.addOtherwise(action(session));
        }
        return transact.build();
    }

    private boolean mostly() {
        return random.nextInt(5) > 0;
    }

    private String key() {
        return "k" + random.nextInt(4);
    }

    private String counter() {
        return "c" + random.nextInt(3);
    }

    private String pick(List<String> names) {
        return names.get(random.nextInt(names.size()));
    }

    private Condition condition() {
        Condition.Builder condition = Condition.newBuilder();
        return switch (random.nextInt(6)) {
            case 0, 1 -> condition.setKey(onKey()).build();
            case 2 -> condition.setKeys(onKeys()).build();
            case 3 -> condition.setLock(onLock()).build();
            case 4 -> {
                String counter = counter();
                long value = replica.counter(counter).getValue() + (mostly() ? 0 : 1);
                CounterCondition.Builder expected =
                        CounterCondition.newBuilder().setName(counter);
                yield condition
                        .setCounter(random.nextBoolean() ? expected.setValue(value) : expected.setAtLeast(value))
                        .build();
            }
            default ->
                condition
                        .setService(ServiceCondition.newBuilder()
                                .setName(pick(SERVICES))
                                .setId("i" + random.nextInt(3))
                                .setExists(random.nextBoolean()))
                        .build();
        };
    }

    private KeyCondition onKey() {
        String key = key();
        var present = replica.key(key).getKeyState();
        KeyCondition.Builder condition = KeyCondition.newBuilder().setKey(key);
        if (!present.getExists() || random.nextInt(4) == 0) {
            return condition.setExists(present.getExists() == mostly()).build();
        }
        return switch (random.nextInt(3)) {
            case 0 ->
                condition
                        .setRevision(present.getRevision() - (mostly() ? 0 : 1))
                        .build();
            case 1 ->
                condition.setVersion(present.getVersion() + (mostly() ? 0 : 1)).build();
            default -> condition.setValue(present.getValue()).build();
        };
    }

    private KeysCondition onKeys() {
        String prefix = random.nextBoolean() ? "k" : key();
        var list = replica.keys(ListKeys.newBuilder().setPrefix(prefix)).getKeyList();
        return KeysCondition.newBuilder()
                .setPrefix(prefix)
                .setCount(Math.max(0, list.getKeysCount() - (mostly() ? 0 : 1)))
                .setRevision(list.getShownRevision() - (mostly() ? 0 : 10))
                .build();
    }

    private LockCondition onLock() {
        String name = pick(LOCKS);
        LockState lock = replica.lock(name);
        return !lock.getHeld() || !mostly()
                ? LockCondition.newBuilder().setName(name).setFree(true).build()
                : LockCondition.newBuilder()
                        .setName(name)
                        .setHeldBy(LockCondition.Holder.newBuilder()
                                .setSession(lock.getSession())
                                .setHolder(lock.getHolder())
                                .setToken(lock.getToken()))
                        .build();
    }

    private Action action(TestSession session) {
        Action.Builder action = Action.newBuilder();
        return switch (random.nextInt(14)) {
            case 0, 1, 2 -> action.setPut(put()).build();
            case 3 -> action.setDelete(Delete.newBuilder().setKey(key())).build();
            case 4 -> action.setGetKey(GetKey.newBuilder().setKey(key())).build();
            case 5 ->
                action.setGetCounter(GetCounter.newBuilder().setName(counter())).build();
            case 6, 7 -> action.setUpdateCounter(update()).build();
            case 8, 9 -> action.setAcquireLock(acquire(session)).build();
            case 10, 11 -> {
                String name = pick(LOCKS);
                LockState lock = replica.lock(name);
                yield action.setReleaseLock(ReleaseLock.newBuilder()
                                .setName(name)
                                .setOwnerSession(lock.getSession())
                                .setHolder(lock.getHolder())
                                // The token of the next entry is that of a lock that it grants to a waiter.
                                .setToken(mostly() ? lock.getToken() : replica.lastIndex() + 1))
                        .build();
            }
            case 12 ->
                action.setRegisterService(RegisterService.newBuilder()
                                .setInstance(ServiceInstance.newBuilder()
                                        .setName(pick(SERVICES))
                                        .setId("i" + random.nextInt(3)))
                                .setKeepOthers(random.nextBoolean()))
                        .build();
            default ->
                action.setDeregisterService(DeregisterService.newBuilder()
                                .setName(pick(SERVICES))
                                .setId("i" + random.nextInt(3)))
                        .build();
        };
    }

    private Put put() {
        Put.Builder put = Put.newBuilder().setKey(key()).setValue(ByteString.copyFromUtf8("v" + random.nextInt(100)));
        return switch (random.nextInt(6)) {
            case 0 ->
                put.setLifetime(Lifetime.newBuilder().setTtlMillis(1 + random.nextInt(2_000)))
                        .build();
            case 1 ->
                put.setLifetime(Lifetime.newBuilder().setWithSession(true)).build();
            default -> put.build();
        };
    }

    private UpdateCounter update() {
        UpdateCounter.Builder update = UpdateCounter.newBuilder().setName(counter());
        return switch (random.nextInt(4)) {
            case 0 -> update.setSet(random.nextInt(3)).build();
            case 1 ->
                update.setCompareAndSet(CompareAndSetCounter.newBuilder()
                                .setExpected(random.nextInt(3))
                                .setNewValue(random.nextInt(3)))
                        .build();
            case 2 ->
                update.setAdd(AddToCounter.newBuilder().setDelta(-1).setHasFloor(true))
                        .build();
            default ->
                update.setAdd(AddToCounter.newBuilder()
                                .setDelta(random.nextInt(20) == 0 ? Long.MAX_VALUE : random.nextInt(-2, 3)))
                        .build();
        };
    }

    private AcquireLock acquire(TestSession session) {
        AcquireLock.Builder acquire =
                random.nextBoolean() ? AcquireLock.newBuilder().setName(pick(LOCKS)) : TestSession.shared(pick(LOCKS));
        return acquire.setHolder(session.holder() + random.nextInt(2))
                .setTtlMillis(100 + random.nextInt(1_500))
                .build();
    }
}
