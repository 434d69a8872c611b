package io.balsa.statemachine.internal.state.locks;

import static io.balsa.statemachine.internal.machine.TestResults.assertAllRefused;
import static io.balsa.statemachine.internal.machine.TestResults.error;
import static io.balsa.statemachine.internal.machine.TestResults.granted;
import static io.balsa.statemachine.internal.machine.TestResults.released;
import static io.balsa.statemachine.internal.machine.TestResults.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.LockHolder;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Read-write locks and semaphores. */
class LockModesTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");
    private final TestSession bob = replica.open("bob");
    private final TestSession carol = replica.open("carol");

    // ---- readers and writers ---------------------------------------------------------------------------------------

    @Test
    void readersShareALockAndAWriterDoesNot() {
        long first = token(alice.reads("orders"));
        long second = token(bob.reads("orders"));

        assertThat(second).isGreaterThan(first).isEqualTo(replica.lastIndex());
        assertThat(carol.tries("orders").getLockHeld().getToken()).isEqualTo(first);
        LockState state = replica.lock("orders");
        assertThat(state.getMode()).isEqualTo(LockMode.LOCK_MODE_SHARED);
        assertThat(state.getHolderCount()).isEqualTo(2);
        assertThat(replica.holdersOf("orders")).containsExactly(alice.id(), bob.id());
        assertThat(state.getSession()).as("of the first, for old clients").isEqualTo(alice.id());

        carol.tries("payments");
        alice.reads("payments");
        assertThat(replica.holdersOf("payments")).containsExactly(carol.id());
    }

    @Test
    void aReaderCannotBecomeAWriterNorAWriterAReader() {
        alice.reads("orders");
        Result upgrade = alice.waitsFor("orders");
        assertThat(error(upgrade)).isEqualTo(Error.Code.INVALID);
        assertThat(upgrade.getError().getMessage()).contains("orders", "shared", "exclusive", "release");
        assertThat(error(alice.tries("orders"))).isEqualTo(Error.Code.INVALID);

        bob.tries("payments");
        Result downgrade = bob.waitsToRead("payments");
        assertThat(error(downgrade)).isEqualTo(Error.Code.INVALID);
        assertThat(downgrade.getError().getMessage()).contains("payments", "in mode exclusive");

        carol.waitsFor("payments");
        assertThat(error(carol.waitsToRead("payments"))).isEqualTo(Error.Code.INVALID);
        assertThat(replica.lock("payments").getWaiterCount()).isEqualTo(1);
        assertThat(replica.lock("orders").getWaiterCount()).isZero();
    }

    @Test
    @Tag("case-74")
    void readersFollowAWriterThatGivesUp() {
        alice.reads("orders");
        bob.waitsFor("orders");
        carol.waitsToRead("orders");

        assertThat(released(bob.cancels("orders"))).isZero();

        assertThat(replica.holdersOf("orders")).containsExactly(alice.id(), carol.id());
        assertThat(replica.lock("orders").getWaiterCount()).isZero();
    }

    // ---- semaphores ------------------------------------------------------------------------------------------------

    @Test
    void permitsAreTakenUntilThereAreNoMore() {
        alice.takes("seats", 2, 3);
        long one = token(bob.takes("seats", 1, 3));

        assertThat(carol.takes("seats", 1, 3).hasLockHeld()).isTrue();
        LockState state = replica.lock("seats");
        assertThat(state.getMode()).isEqualTo(LockMode.LOCK_MODE_PERMITS);
        assertThat(state.getCapacity()).isEqualTo(3);
        assertThat(state.getPermits()).isEqualTo(3);
        assertThat(state.getHoldersList()).extracting(LockHolder::getPermits).containsExactly(2, 1);

        bob.releases("seats", one);
        assertThat(token(carol.takes("seats", 1, 3))).isEqualTo(replica.lastIndex());
    }

    @Test
    void aSemaphoreIsNotReentrant() {
        alice.takes("seats", 1, 3);

        Result again = alice.takes("seats", 1, 3);
        assertThat(error(again)).isEqualTo(Error.Code.INVALID);
        assertThat(again.getError().getMessage()).contains("seats", "another handle");
        assertThat(token(alice.as(2).takes("seats", 1, 3))).isPositive();
        assertThat(replica.lock("seats").getPermits()).isEqualTo(2);
    }

    @Test
    void aLockKeepsItsKindWhileItIsInUse() {
        long token = token(alice.takes("seats", 1, 3));
        bob.waitsToTake("seats", 3, 3);

        Result other = carol.takes("seats", 1, 4);
        assertThat(error(other)).isEqualTo(Error.Code.INVALID);
        assertThat(other.getError().getMessage()).contains("seats", "3 permits", "4 permits");
        assertThat(error(carol.reads("seats"))).isEqualTo(Error.Code.INVALID);
        assertThat(carol.tries("seats").getError().getMessage()).contains("3 permits", "mutex or read-write lock");
        alice.releases("seats", token);
        assertThat(error(carol.tries("seats"))).isEqualTo(Error.Code.INVALID);
        bob.releases("seats", replica.lock("seats").getToken());

        long mutex = token(carol.tries("seats"));
        assertThat(error(alice.takes("seats", 1, 3))).isEqualTo(Error.Code.INVALID);
        carol.releases("seats", mutex);
        assertThat(granted(alice.takes("seats", 1, 4)).getToken()).isGreaterThan(mutex);
    }

    @Test
    void aLockMayChangeItsKindInTheEntryThatEndsItsLastHolder() {
        alice.asks(TestSession.permits("seats", 1, 3).setTtlMillis(5_000));

        replica.later(5_000);
        assertThat(token(bob.tries("seats"))).isEqualTo(replica.lastIndex());

        assertThat(replica.lock("seats").getMode()).isEqualTo(LockMode.LOCK_MODE_EXCLUSIVE);
        assertThat(replica.lock("seats").getCapacity()).isZero();
    }

    @Test
    void invalidValuesAreRefused() {
        assertAllRefused(
                Error.Code.INVALID,
                alice.takes("seats", 0, 3),
                alice.takes("seats", 4, 3),
                alice.takes("seats", -1, 3),
                alice.takes("seats", 1, 1_000_001),
                alice.takes("seats", -2, -1),
                alice.asks(TestSession.shared("seats").setPermits(1)),
                alice.asks(TestSession.shared("seats").setCapacity(1)),
                alice.asks(TestSession.shared("seats").setModeValue(7)),
                alice.asks(TestSession.shared("seats").setData("x".repeat(1025))),
                alice.asks(TestSession.shared("seats").setData("ä".repeat(513))));
        assertThat(replica.lock("seats").getHeld()).isFalse();
        assertThat(token(alice.asks(TestSession.shared("seats").setData("ä".repeat(512)))))
                .isPositive();
    }
}
