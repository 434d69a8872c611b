package io.balsa.statemachine.internal.state.locks;

import static io.balsa.statemachine.internal.machine.TestReplica.answer;
import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static io.balsa.statemachine.internal.machine.TestResults.granted;
import static io.balsa.statemachine.internal.machine.TestResults.queued;
import static io.balsa.statemachine.internal.machine.TestResults.released;
import static io.balsa.statemachine.internal.machine.TestResults.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.AwaitedLock;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LockTableTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");
    private final TestSession bob = replica.open("bob");
    private final TestSession carol = replica.open("carol");

    @Test
    void aFreeLockIsGrantedWithTheIndexOfItsEntryAsToken() {
        Result result = alice.tries("orders");

        assertThat(granted(result).getToken()).isEqualTo(replica.lastIndex());
        assertThat(granted(result).getCount()).isEqualTo(1);
        assertThat(granted(result).getDeadlineMillis()).isEqualTo(replica.nowMillis() + TestSession.LOCK_TTL);
        LockState state = replica.lock("orders");
        assertThat(state.getHeld()).isTrue();
        assertThat(state.getSession()).isEqualTo(alice.id());
        assertThat(state.getClientName()).isEqualTo("alice");
        assertThat(state.getGrantedMillis()).isEqualTo(replica.nowMillis());
        assertThat(state.getNowMillis()).isEqualTo(replica.nowMillis());
    }

    @Test
    @Tag("case-67")
    void tokensGrowWhenALockIsDeletedAndMadeAgain() {
        long first = token(alice.tries("orders"));
        alice.releases("orders", first);
        assertThat(replica.tables().locks().find("orders")).isNull();

        long second = token(bob.tries("orders"));
        replica.passes(TestSession.LOCK_TTL);
        TestReplica restarted = replica.restored();
        long third = token(carol.on(restarted).tries("orders"));

        assertThat(second).isGreaterThan(first);
        assertThat(third).isGreaterThan(second);
    }

    @Test
    void anotherClientReleasesWithTheIdOfTheHolder() {
        long token = token(alice.tries("orders"));

        assertThat(bob.releasesFor(carol, "orders", token).hasNotHolder()).isTrue();
        assertThat(bob.releasesFor(alice, "orders", token - 1).hasNotHolder()).isTrue();
        assertThat(released(bob.releasesFor(alice, "orders", token))).isZero();

        assertThat(replica.lock("orders").getHeld()).isFalse();
    }

    @Test
    @Tag("case-76")
    void awaitIsAnsweredWhenTheLockIsGrantedAndOnlyThen() {
        long token = token(alice.tries("orders"));
        bob.waitsFor("orders");
        carol.waitsFor("orders");
        CompletableFuture<byte[]> bobsAwait = replica.awaits("orders", bob);
        CompletableFuture<byte[]> carolsAwait = replica.awaits("orders", carol);
        assertThat(bobsAwait).isNotDone();

        alice.releases("orders", token);

        AwaitedLock awaited = answer(bobsAwait).getAwaitedLock();
        assertThat(awaited.getGranted()).isTrue();
        assertThat(awaited.getToken()).isEqualTo(replica.lastIndex());
        assertThat(awaited.getDeadlineMillis()).isEqualTo(replica.nowMillis() + TestSession.LOCK_TTL);
        assertThat(carolsAwait).isNotDone();
        assertThat(replica.parkedReadCount()).isEqualTo(1);
    }

    @Test
    void anAwaitWithoutARequestIsAnsweredAtOnce() {
        assertThat(answer(replica.awaits("orders", bob)).getAwaitedLock().getGranted())
                .isFalse();
    }

    @Test
    void invalidValuesAreRefused() {
        assertAllRefused(
                Error.Code.INVALID,
                alice.tries(""),
                alice.tries("x".repeat(513)),
                alice.tries("ä".repeat(257)),
                alice.acquires("orders", 0, 0),
                alice.acquires("orders", 99, 0),
                alice.acquires("orders", -1, 0),
                alice.acquires("orders", 24 * 3_600_000 + 1, 0),
                alice.acquires("orders", 1_000, -1),
                alice.renews("orders", 1, 0),
                alice.releases("", 1),
                alice.cancels(""));
        assertThat(token(alice.tries("x".repeat(512)))).isPositive();
        assertThat(token(alice.tries("ä".repeat(256)))).isPositive();
        assertThat(replica.lock("orders").getHeld()).isFalse();
    }

    @Test
    void locksAndWaitersAreLimited() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT
                .with(StateLimit.LOCKS, 2)
                .with(StateLimit.WAITERS_PER_LOCK, 1)
                .with(StateLimit.WAITERS, 1)
                .with(StateLimit.HOLDS, 2));
        TestSession first = small.open("first");
        TestSession second = small.open("second");
        TestSession third = small.open("third");
        long token = token(first.tries("orders"));
        first.tries("payments");

        assertThat(error(first.tries("more"))).isEqualTo(Error.Code.LIMIT);
        assertThat(granted(first.tries("orders")).getCount()).isEqualTo(2);
        assertThat(error(first.tries("orders"))).isEqualTo(Error.Code.LIMIT);
        queued(second.waitsFor("orders"));
        assertThat(error(third.waitsFor("orders"))).isEqualTo(Error.Code.LIMIT);
        assertThat(error(third.waitsFor("payments"))).isEqualTo(Error.Code.LIMIT);
        queued(second.waitsFor("orders"));
        assertThat(error(second.waitsFor("orders"))).isEqualTo(Error.Code.LIMIT);

        first.releases("orders", token);
        first.releases("orders", token);
        assertThat(small.lock("orders").getCount()).isEqualTo(2);
        queued(third.waitsFor("payments"));
    }

    @Test
    void moreWaitersThanAnAnswerHoldsAreCounted() {
        TestReplica small = new TestReplica(StateMachineLimits.DEFAULT.with(StateLimit.ANSWER_BYTES, 50));
        small.open("holder").tries("orders");
        for (int i = 0; i < 10; i++) {
            small.open("waiter").waitsFor("orders");
        }

        assertThat(small.lock("orders").getWaiterCount()).isEqualTo(10);
        assertThat(small.lock("orders").getWaitersCount()).isBetween(1, 5);
    }
}
