package io.balsa.statemachine.internal.state.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.machine.TestReplica;
import io.balsa.statemachine.internal.machine.TestSession;
import io.balsa.statemachine.internal.proto.ListLocks;
import io.balsa.statemachine.internal.proto.LockState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The list of the locks that clients wait for longest. */
class LongestWaitsTest {
    private final TestReplica replica = new TestReplica();
    private final TestSession alice = replica.open("alice");
    private final TestSession bob = replica.open("bob");
    private final TestSession carol = replica.open("carol");

    private static List<String> longestWaits(TestReplica replica, int limit) {
        return longestWaits(replica, "", limit);
    }

    private static List<String> longestWaits(TestReplica replica, String prefix, int limit) {
        return replica
                .ask(TestReplica.query()
                        .setListLocks(ListLocks.newBuilder()
                                .setPrefix(prefix)
                                .setLongestWaits(true)
                                .setLimit(limit))
                        .build())
                .getLockList()
                .getLocksList()
                .stream()
                .map(LockState::getName)
                .toList();
    }

    @Test
    void theLongestWaitComesFirstAndLocksWithoutWaitersAreLeftOut() {
        for (String lock : List.of("a", "b", "c")) {
            alice.acquires(lock, 60_000, 0);
        }
        assertThat(longestWaits(replica, 10)).isEmpty();
        bob.acquires("b", 60_000, 60_000);
        replica.later(10);
        bob.acquires("a", 60_000, 60_000);
        replica.later(10);
        carol.acquires("b", 60_000, 60_000);

        assertThat(longestWaits(replica, 10)).containsExactly("b", "a");
        assertThat(longestWaits(replica, 1)).containsExactly("b");
        assertThat(longestWaits(replica.restored(), 10)).containsExactly("b", "a");

        // Bob's waits end, and carol has waited for less time.
        bob.closes();
        assertThat(longestWaits(replica, 10)).containsExactly("b");
        carol.closes();
        assertThat(longestWaits(replica, 10)).isEmpty();
    }

    /** The client may have the right to read only these names. */
    @Test
    void onlyLocksWithThePrefixAreListed() {
        for (String lock : List.of("jobs/a", "other", "jobs/b")) {
            alice.acquires(lock, 60_000, 0);
            bob.acquires(lock, 60_000, 60_000);
            replica.later(10);
        }
        assertThat(longestWaits(replica, "jobs/", 10)).containsExactly("jobs/a", "jobs/b");
        assertThat(longestWaits(replica, "none", 10)).isEmpty();
    }
}
