package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.RenewLock;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.keys.KeyValueStore;
import io.balsa.statemachine.internal.state.locks.LockInternals;
import io.balsa.statemachine.internal.state.services.ServiceInternals;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** However much is due at once, one entry ends only a part of it. */
class ExpiryTest {
    private static final int STEP = 10;
    private static final long LONG_TTL = 1_000_000;

    private final StateMachineLimits limits =
            StateMachineLimits.DEFAULT.with(StateLimit.ENDED_AT_ONCE, STEP).with(StateLimit.KEYS_DELETED_AT_ONCE, STEP);
    private final TestReplica replica = new TestReplica(limits);

    private TestSession sessionWithLocks(String prefix, int count) {
        TestSession session = replica.open("client", 1_000);
        for (int i = 0; i < count; i++) {
            session.acquires(prefix + i, LONG_TTL, 0);
        }
        return session;
    }

    private int heldLocks() {
        return LockInternals.holderCount(replica.machine().state().locks());
    }

    @Test
    void aSessionThatOwnsMuchEndsAtOnceForItsClientAndReleasesItsLocksInSteps() {
        replica.uses(FormatVersions.EIGHTH);
        TestSession session = sessionWithLocks("lock", 25);
        TestSession waiter = replica.open("waiter");
        waiter.acquires("lock24", LONG_TTL, LONG_TTL);

        replica.passes(1_000);
        assertThat(heldLocks()).isEqualTo(15);
        assertThat(replica.isOpen(session.id())).isFalse();
        assertThat(TestResults.error(session.keepsAlive())).isEqualTo(Error.Code.SESSION_EXPIRED);

        // Busy clusters do not take steps more often.
        replica.passes(Expiry.STEP_MILLIS - 1);
        assertThat(heldLocks()).isEqualTo(15);
        assertThat(replica.machine().nextDeadlineMillis()).isEqualTo(replica.nowMillis() + 1);
        replica.passes(1);
        assertThat(heldLocks()).isEqualTo(5);
        replica.passes(Expiry.STEP_MILLIS);
        assertThat(replica.holdersOf("lock24")).containsExactly(waiter.id());
        assertThat(replica.machine().state().sessions().all()).hasSize(1);
    }

    @Test
    void aClosedSessionLosesItsValuesInstancesAndArrivalsBeforeItsLocks() {
        replica.uses(FormatVersions.EIGHTH);
        TestSession session = sessionWithLocks("lock", 1);
        session.putsWithSession("key", "value");
        for (int i = 0; i < 12; i++) {
            session.registers("shop", "i" + i, "host");
            session.arrives("barrier" + i, 2);
        }
        CoordinationState state = replica.machine().state();

        session.closes();
        assertThat(state.keyValues().find("key")).isNull();
        assertThat(ServiceInternals.size(state.services())).isEqualTo(3);
        replica.passes(Expiry.STEP_MILLIS);
        assertThat(state.barriers().size()).isEqualTo(5);
        assertThat(heldLocks()).isEqualTo(1);
        replica.passes(Expiry.STEP_MILLIS);
        assertThat(heldLocks()).isZero();
        assertThat(replica.machine().nextDeadlineMillis()).isEqualTo(StateMachine.NO_DEADLINE);
    }

    @Test
    void anotherSessionCannotRenewALockWhoseSessionHasEnded() {
        replica.uses(FormatVersions.EIGHTH);
        TestSession owner = sessionWithLocks("lock", STEP);
        long token = TestResults.token(owner.acquires("last", LONG_TTL, 0));
        TestSession other = replica.open("other");
        RenewLock renew = RenewLock.newBuilder()
                .setName("last")
                .setOwnerSession(owner.id())
                .setHolder(owner.holder())
                .setToken(token)
                .setTtlMillis(LONG_TTL)
                .build();
        assertThat(other.send(other.next().setRenewLock(renew)).hasLockGranted())
                .isTrue();

        owner.closes();

        assertThat(other.send(other.next().setRenewLock(renew))).isEqualTo(Results.NOT_HOLDER);
        assertThat(replica.holdersOf("last")).containsExactly(owner.id());
    }

    @Test
    void manySessionsEndInStepsAndEachSmallOneInOneEntry() {
        replica.uses(FormatVersions.EIGHTH);
        for (int i = 0; i < 5; i++) {
            sessionWithLocks("of" + i + "/", 7);
        }
        replica.passes(1_000);
        assertThat(heldLocks()).isEqualTo(21);
        replica.passes(Expiry.STEP_MILLIS);
        assertThat(heldLocks()).isEqualTo(7);
    }

    @Test
    void valuesWithTheSameDeadlineEndInSteps() {
        replica.uses(FormatVersions.EIGHTH);
        TestSession session = replica.open("client");
        for (int i = 10; i < 25; i++) {
            session.putsFor(1_000, "key" + i, "value");
        }
        KeyValueStore values = replica.machine().state().keyValues();
        replica.passes(1_000).passes(1);
        assertThat(values.find("key19")).isNull();
        assertThat(values.find("key20")).isNotNull();
        replica.passes(Expiry.STEP_MILLIS);
        assertThat(values.find("key24")).isNull();
    }

    @Test
    void aClusterWithOlderServersEndsEverythingInOneEntry() {
        replica.uses(FormatVersions.WITH_LEASES);
        sessionWithLocks("first", 25);
        sessionWithLocks("second", 25);
        replica.passes(1_000);
        assertThat(heldLocks()).isZero();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("io.balsa.statemachine.Seeds#all")
    @Tag("random")
    void aServerThatIsRestoredBetweenStepsEndsTheSameThings(long seed) throws IOException {
        StateMachineLimits tiny = StateMachineLimits.DEFAULT.with(StateLimit.ENDED_AT_ONCE, 1);
        TestReplica first = new TestReplica(tiny).uses(FormatVersions.EIGHTH);
        RandomWorkload workload = new RandomWorkload(seed, first);
        int endingSessions = 0;
        for (int step = 0; step < 400 || (endingSessions == 0 && step < 10_000); step++) {
            CoordinationMachine restored = new CoordinationMachine(tiny);
            restored.restore(new ByteArrayInputStream(first.snapshot()));
            workload.step();
            LogEntry entry = first.log().get(first.log().size() - 1);
            restored.apply(entry);
            assertThat(restored.stateHash())
                    .as("at %s", entry)
                    .isEqualTo(first.machine().stateHash());
            assertThat(first.machine().nextDeadlineMillis()).isGreaterThan(entry.timeMillis());
            endingSessions += first.machine().state().sessions().all().stream().anyMatch(LiveSession::isEnding) ? 1 : 0;
        }
        assertThat(endingSessions).as("entries that left a session ending").isPositive();
    }
}
