package io.balsa.statemachine.internal.state.transactions;

import static io.balsa.statemachine.internal.machine.TestResults.error;
import static io.balsa.statemachine.internal.machine.TestResults.token;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.AddToCounter;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.CounterKind;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.KeysCondition;
import io.balsa.statemachine.internal.proto.LockCondition;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TransactionExecutorTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");
    private final TestSession bob = replica.open("bob");

    private static Action put(String key, String value) {
        return Action.newBuilder()
                .setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value)))
                .build();
    }

    private static Action get(String key) {
        return Action.newBuilder().setGetKey(GetKey.newBuilder().setKey(key)).build();
    }

    private static Action add(String counter, long delta) {
        return Action.newBuilder()
                .setUpdateCounter(UpdateCounter.newBuilder()
                        .setName(counter)
                        .setAdd(AddToCounter.newBuilder().setDelta(delta)))
                .build();
    }

    private static Action release(TestSession holder, String lock, long token) {
        return Action.newBuilder()
                .setReleaseLock(ReleaseLock.newBuilder()
                        .setName(lock)
                        .setOwnerSession(holder.id())
                        .setHolder(holder.holder())
                        .setToken(token))
                .build();
    }

    private static Action acquire(String lock) {
        return Action.newBuilder()
                .setAcquireLock(
                        AcquireLock.newBuilder().setName(lock).setHolder(7).setTtlMillis(TestSession.LOCK_TTL))
                .build();
    }

    private static Transact.Builder ifHeld(TestSession holder, String lock, long token) {
        return Transact.newBuilder()
                .addConditions(Condition.newBuilder()
                        .setLock(LockCondition.newBuilder()
                                .setName(lock)
                                .setHeldBy(LockCondition.Holder.newBuilder()
                                        .setSession(holder.id())
                                        .setHolder(holder.holder())
                                        .setToken(token))));
    }

    private String text(String key) {
        return replica.key(key).getKeyState().getValue().toStringUtf8();
    }

    @Test
    void aClientThatHasLostItsLockWritesNothing() {
        long token = token(alice.tries("orders"));
        Transact write =
                ifHeld(alice, "orders", token).addThen(put("stock", "41")).build();
        assertThat(alice.transacts(write).getTransacted().getFailedCondition()).isZero();

        // The lock ends in the entry of the transaction itself.
        replica.later(TestSession.LOCK_TTL);
        Result late =
                alice.transacts(write.toBuilder().setThen(0, put("stock", "40")).build());

        assertThat(late.getTransacted().getFailedCondition()).isEqualTo(1);
        assertThat(text("stock")).isEqualTo("41");
    }

    @Test
    void aLockThatEndsInTheEntryGoesToItsWaiterFirst() {
        alice.tries("orders");
        bob.waitsFor("orders");
        replica.later(TestSession.LOCK_TTL);

        Result taken = alice.transacts(Transact.newBuilder()
                .addThen(put("stock", "41"))
                .addThen(acquire("orders"))
                .build());

        assertThat(taken.getTransacted().getFailedAction()).isEqualTo(2);
        assertThat(text("stock")).isEmpty();
        assertThat(replica.holdersOf("orders")).containsExactly(bob.id());
    }

    @Test
    void aReleasedLockGoesToItsWaiterWhoIsTold() {
        long token = token(alice.tries("orders"));
        bob.waitsFor("orders");
        CompletableFuture<byte[]> wait = replica.awaits("orders", bob);

        alice.transacts(Transact.newBuilder()
                .addThen(put("state", "done"))
                .addThen(release(alice, "orders", token))
                .build());

        assertThat(TestReplica.answer(wait).getAwaitedLock().getToken()).isEqualTo(replica.lastIndex());
    }

    /** All of them were granted by the same entry. */
    @Test
    void locksThatWereAcquiredTogetherGoToTheirWaitersWhenTheSessionEnds() {
        alice.transacts(Transact.newBuilder()
                .addThen(acquire("a"))
                .addThen(acquire("b"))
                .addThen(acquire("c"))
                .build());
        for (String lock : new String[] {"c", "a", "b"}) {
            bob.waitsFor(lock);
        }
        TestReplica restored = replica.restored();

        alice.closes();

        for (String lock : new String[] {"a", "b", "c"}) {
            assertThat(replica.holdersOf(lock)).containsExactly(bob.id());
        }
        restored.execute(alice.lastCommand().orElseThrow());
        assertThat(restored.machine().stateHash()).isEqualTo(replica.machine().stateHash());
    }

    @Test
    void aRepeatedTransactionHasOneEffectAndTheSameResult() {
        Transact transact = Transact.newBuilder()
                .addThen(add("sold", 1))
                .addThen(put("last", "tea"))
                .addThen(get("last"))
                .build();

        Result first = alice.transacts(transact);
        Result again = alice.retries();

        assertThat(again).isEqualTo(first);
        assertThat(first.getTransacted().getResults(2).getKeyState().getValue().toStringUtf8())
                .as("a get sees the actions before it")
                .isEqualTo("tea");
        assertThat(replica.counter("sold").getValue()).isEqualTo(1);
    }

    @Test
    void parkedReadsAndWatchesHearOfAllChanges() {
        alice.sets("latch", 1);
        CompletableFuture<byte[]> counter = replica.awaitsCounter(CounterKind.COUNTER_KIND_ATOMIC_LONG, "latch", 0);
        CompletableFuture<byte[]> services = replica.watches("shop", replica.lastIndex());

        alice.transacts(Transact.newBuilder()
                .addThen(add("latch", -1))
                .addThen(Action.newBuilder()
                        .setRegisterService(RegisterService.newBuilder()
                                .setInstance(ServiceInstance.newBuilder()
                                        .setName("shop")
                                        .setId("a"))))
                .build());

        assertThat(TestReplica.answer(counter).getCounterState().getValue()).isZero();
        assertThat(TestReplica.answer(services).getServiceEvents().getEventsList())
                .singleElement()
                .satisfies(event -> assertThat(event.getIndex()).isEqualTo(replica.lastIndex()));
    }

    @Test
    void aListIsComparedWithAllKeysOfItsPrefix() {
        alice.puts("cart/1", "tea");
        alice.puts("cart/2", "milk");
        alice.puts("cast", "other");
        Transact ifUnchanged = Transact.newBuilder()
                .addConditions(Condition.newBuilder()
                        .setKeys(KeysCondition.newBuilder()
                                .setPrefix("cart/")
                                .setRevision(replica.lastIndex())
                                .setCount(2)))
                .addThen(add("checked", 1))
                .build();
        assertThat(alice.transacts(ifUnchanged).getTransacted().getFailedCondition())
                .isZero();

        alice.deletes("cart/1");
        assertThat(alice.transacts(ifUnchanged).getTransacted().getFailedCondition())
                .isEqualTo(1);
        alice.puts("cart/3", "sugar");
        assertThat(alice.transacts(ifUnchanged).getTransacted().getFailedCondition())
                .isEqualTo(1);
        assertThat(replica.counter("checked").getValue()).isEqualTo(1);
    }

    @Test
    void whatIsInvalidChangesNothing() {
        Transact twice = Transact.newBuilder()
                .addThen(put("a", "1"))
                .addThen(put("a", "2"))
                .build();
        Transact nothing = Transact.newBuilder()
                .addThen(put("a", "1"))
                .addThen(Action.getDefaultInstance())
                .build();
        Transact tooMany = Transact.newBuilder()
                .addAllThen(Collections.nCopies(1_001, get("a")))
                .build();
        Transact lock = Transact.newBuilder()
                .addThen(put("a", "1"))
                .addThen(acquire("orders"))
                .build();

        assertThat(alice.transacts(twice).getError().getMessage()).isEqualTo("the transaction changes 'a' twice");
        assertThat(error(alice.transacts(nothing))).isEqualTo(Error.Code.INVALID);
        assertThat(alice.transacts(tooMany).getError().getMessage())
                .isEqualTo("the transaction has more than 1000 actions");
        assertThat(replica.execute(Command.newBuilder()
                                .setVersion(FormatVersions.WITH_TRANSACTIONS)
                                .setTransact(lock)
                                .build())
                        .getError()
                        .getMessage())
                .isEqualTo("an action that needs a session");
        assertThat(replica.key("a").getKeyState().getExists()).isFalse();
    }

    /** Its result is stored for a retry, and must fit into an answer. */
    @Test
    void aTransactionDoesNotReadMoreThanItCouldWrite() {
        alice.puts("large", "x".repeat(1 << 20));
        Transact once = Transact.newBuilder()
                .addThen(add("read", 1))
                .addThen(get("large"))
                .build();

        assertThat(alice.transacts(once).getTransacted().getResultsCount()).isEqualTo(2);
        assertThat(error(alice.transacts(once.toBuilder().addThen(get("large")).build())))
                .isEqualTo(Error.Code.LIMIT);
        assertThat(replica.counter("read").getValue()).isEqualTo(1);
    }
}
