package io.balsa.statemachine.internal.state.locks;

import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static io.balsa.statemachine.internal.machine.TestResults.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.LockHolder;
import io.balsa.statemachine.internal.proto.LockList;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.LockWaiter;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Answers to queries about locks, and watches over their holders. */
class LockQueriesTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");
    private final TestSession bob = replica.open("bob");
    private final TestSession carol = replica.open("carol");

    @Test
    void holdersAndWaitersAreShownWithTheirTexts() {
        alice.asks(TestSession.shared("leader").setData("10.0.0.1:80"));
        replica.later(1_000);
        bob.asks(AcquireLock.newBuilder()
                .setName("leader")
                .setTtlMillis(5_000)
                .setWaitMillis(30_000)
                .setData("10.0.0.2:80"));
        replica.later(2_000);
        carol.waitsToRead("leader");

        LockState state = replica.lock("leader");
        LockHolder holder = state.getHolders(0);
        assertThat(holder.getData()).isEqualTo("10.0.0.1:80");
        assertThat(holder.getClientName()).isEqualTo("alice");
        assertThat(holder.getGrantedMillis()).isEqualTo(replica.nowMillis() - 3_000);
        LockWaiter writer = state.getWaiters(0);
        assertThat(writer.getData()).isEqualTo("10.0.0.2:80");
        assertThat(writer.getMode()).isEqualTo(LockMode.LOCK_MODE_EXCLUSIVE);
        assertThat(writer.getSinceMillis()).isEqualTo(replica.nowMillis() - 2_000);
        assertThat(state.getWaiters(1).getMode()).isEqualTo(LockMode.LOCK_MODE_SHARED);

        alice.releases("leader", holder.getToken());
        assertThat(replica.lock("leader").getHolders(0).getData()).isEqualTo("10.0.0.2:80");
    }

    @Test
    void aSecondAcquireMayChangeTheText() {
        alice.asks(TestSession.shared("leader").setData("old"));
        alice.reads("leader");
        assertThat(replica.lock("leader").getHolders(0).getData()).isEqualTo("old");

        alice.asks(TestSession.shared("leader").setData("new"));
        bob.waitsFor("leader");
        bob.asks(AcquireLock.newBuilder()
                .setName("leader")
                .setTtlMillis(5_000)
                .setWaitMillis(30_000)
                .setData("later"));

        assertThat(replica.lock("leader").getHolders(0).getData()).isEqualTo("new");
        assertThat(replica.lock("leader").getWaiters(0).getData()).isEqualTo("later");
    }

    @Test
    void holdersAndTheirDataAreLimited() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT
                .with(StateLimit.HOLDERS_PER_LOCK, 2)
                .with(StateLimit.HOLDERS_AND_WAITERS, 4)
                .with(StateLimit.HOLDER_DATA_BYTES, 10)
                .with(StateLimit.ALL_HOLDER_DATA_BYTES, 15));
        TestSession first = small.open("first");
        TestSession second = small.open("second");
        TestSession third = small.open("third");
        first.asks(TestSession.shared("a").setData("1234567890"));
        second.asks(TestSession.shared("a").setData("12345"));

        assertThat(error(third.reads("a"))).isEqualTo(Error.Code.LIMIT);
        assertThat(error(third.asks(TestSession.shared("b").setData("x")))).isEqualTo(Error.Code.LIMIT);
        assertThat(error(third.asks(TestSession.shared("b").setData("12345678901"))))
                .isEqualTo(Error.Code.INVALID);
        third.waitsFor("a");
        third.reads("c");
        assertThat(error(third.reads("d"))).isEqualTo(Error.Code.LIMIT);
        assertThat(error(first.waitsFor("c"))).isEqualTo(Error.Code.LIMIT);

        second.closes();
        first.closes();
        assertThat(small.tables().locks().dataBytes()).isZero();
        assertThat(token(third.asks(TestSession.shared("d").setData("12345")))).isPositive();
    }

    @Test
    void locksAreListedByNameAndPage() {
        for (String name : new String[] {"b/2", "a", "b/1", "c", "b/3", "b"}) {
            alice.tries(name);
        }
        bob.waitsFor("b/1");

        assertThat(names("", "", 0)).containsExactly("a", "b", "b/1", "b/2", "b/3", "c");
        assertThat(names("b", "", 0)).containsExactly("b", "b/1", "b/2", "b/3");
        assertThat(names("b/", "", 2)).containsExactly("b/1", "b/2");
        assertThat(replica.locks("b/", "", 2).getLockList().getMore()).isTrue();
        assertThat(names("b/", "b/2", 2)).containsExactly("b/3");
        assertThat(replica.locks("b/", "b/2", 1).getLockList().getMore()).isFalse();
        assertThat(names("b", "b", 2)).containsExactly("b/1", "b/2");
        assertThat(names("b", "a", 1)).containsExactly("b");
        assertThat(names("b", "c", 1)).isEmpty();
        assertThat(names("x", "", 0)).isEmpty();
        LockState listed = replica.locks("b/1", "", 0).getLockList().getLocks(0);
        assertThat(listed.getWaiterCount()).isEqualTo(1);
        assertThat(listed.getWaitersList()).isEmpty();
        assertThat(listed.getHolders(0).getClientName()).isEqualTo("alice");
        assertThat(replica.locks("x".repeat(513), "", 0).getError().getCode()).isEqualTo(Error.Code.INVALID);
    }

    private List<String> names(String prefix, String afterName, int limit) {
        return replica.locks(prefix, afterName, limit).getLockList().getLocksList().stream()
                .map(LockState::getName)
                .toList();
    }

    @Test
    void aPageFitsIntoAnAnswerAndHasAtLeastOneLock() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.ANSWER_BYTES, 100));
        TestSession session = small.open("client");
        for (int i = 0; i < 10; i++) {
            session.tries("lock" + i);
        }

        int pages = 0;
        int locks = 0;
        String after = "";
        boolean more = true;
        while (more) {
            LockList page = small.locks("", after, 0).getLockList();
            pages++;
            locks += page.getLocksCount();
            after = page.getLocks(page.getLocksCount() - 1).getName();
            more = page.getMore();
        }
        assertThat(locks).isEqualTo(10);
        assertThat(pages).isGreaterThan(3);
    }

    @Test
    void aListShowsAFewOfManyHolders() {
        for (int i = 1; i <= 12; i++) {
            alice.as(i).reads("orders");
        }

        LockState listed = replica.locks("", "", 0).getLockList().getLocks(0);
        assertThat(listed.getHoldersCount()).isEqualTo(10);
        assertThat(listed.getHolderCount()).isEqualTo(12);
        assertThat(replica.lock("orders").getHoldersCount()).isEqualTo(12);
    }

    @Test
    void aWatchIsAnsweredWhenTheHoldersHaveChangedAndOnlyThen() {
        CompletableFuture<byte[]> free = replica.watchesLock("leader", 0);
        assertThat(free).isNotDone();
        long token = token(alice.tries("leader"));

        LockState first = answer(free).getLockState();
        assertThat(first.getHolders(0).getSession()).isEqualTo(alice.id());
        assertThat(first.getIndex()).isEqualTo(replica.lastIndex());
        CompletableFuture<byte[]> next = replica.watchesLock("leader", first.getVersion());
        alice.renews("leader", token);
        alice.tries("leader");
        bob.waitsFor("leader");
        carol.waitsFor("leader");
        carol.cancels("leader");
        alice.releases("leader", token);
        assertThat(next).isNotDone();

        alice.releases("leader", token);
        LockState second = answer(next).getLockState();
        assertThat(second.getHolders(0).getSession()).isEqualTo(bob.id());
        assertThat(second.getVersion()).isGreaterThan(first.getVersion());

        CompletableFuture<byte[]> last = replica.watchesLock("leader", second.getVersion());
        bob.closes();
        assertThat(answer(last).getLockState().getHeld()).isFalse();
        assertThat(answer(last).getLockState().getVersion()).isZero();
        assertThat(replica.parkedReadCount()).isZero();
    }

    @Test
    void aWatchIsAnsweredWhenOneOfSeveralHoldersLeaves() {
        long token = token(alice.reads("orders"));
        bob.reads("orders");
        CompletableFuture<byte[]> watch =
                replica.watchesLock("orders", replica.lock("orders").getVersion());

        alice.releases("orders", token);

        assertThat(answer(watch).getLockState().getHoldersList())
                .extracting(LockHolder::getSession)
                .containsExactly(bob.id());
    }

    @Test
    void aLateWatchBeginsWithThePresentState() {
        long token = token(alice.tries("leader"));
        long seen = replica.lock("leader").getVersion();
        alice.releases("leader", token);
        bob.tries("leader");
        TestReplica other = replica.restored();

        assertThat(answer(other.watchesLock("leader", seen)).getLockState().getSession())
                .isEqualTo(bob.id());
        assertThat(other.watchesLock("leader", other.lock("leader").getVersion()))
                .isNotDone();
        assertThat(other.lock("leader").getVersion())
                .isEqualTo(replica.lock("leader").getVersion());
    }
}
