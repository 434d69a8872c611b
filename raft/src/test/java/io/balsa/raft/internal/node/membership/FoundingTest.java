package io.balsa.raft.internal.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.node.RecordingTransport;
import io.balsa.raft.internal.node.TestHardState;
import io.balsa.raft.internal.node.TestLog;
import io.balsa.raft.internal.node.TestMachine;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.port.transport.Identification;
import io.balsa.raft.internal.port.transport.Obstacle;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.StorageException;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a server without data may found its group. */
class FoundingTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final NodeId N4 = NodeId.of("n4");
    private static final long LATER = TimeUnit.SECONDS.toNanos(10);

    private final List<Identification.Stage> stages = new ArrayList<>();
    private final Map<NodeId, String> obstacles = new HashMap<>();
    private final List<NodeId> givenUp = new ArrayList<>();

    private final Identification identification = new Identification() {
        @Override
        public void reached(Stage stage) {
            stages.add(stage);
        }

        @Override
        public Optional<Obstacle> obstacle(NodeId peer) {
            return Optional.ofNullable(obstacles.get(peer)).map(reason -> new Obstacle(peer + ":1", reason, 1));
        }

        @Override
        public void giveUp(NodeId peer) {
            givenUp.add(peer);
        }
    };

    private int recorded;

    private MembershipWatch membership(Set<NodeId> absent) {
        Founding founding =
                new Founding(N1, "orders", List.of(N2, N3), absent, identification, () -> recorded++, () -> {}, 0);
        return new MembershipWatch(N1, "orders", Optional.of(founding), exclusion -> {}, MemberCommands.TOOL);
    }

    /** If it founded the group under its former id, the group would lose this voter at the next start. */
    @Test
    @Tag("case-38")
    void aServerWhoseDirectoryGetsAnotherIdFoundsNothing() {
        MembershipWatch membership = membership(Set.of());
        List<Boolean> barred = new ArrayList<>();
        membership.setBecomeNewDisk(() -> barred.add(membership.isBarred()));
        membership.refused(N2, new Refusal(Refusal.Kind.OTHER_DIRECTORY, false, "another directory"));
        assertThat(barred).containsExactly(true);
        Optional<Exclusion> refused = membership.exclusion();

        // The node that refused it loses its data as well, and accepts it then.
        membership.welcome(N2);
        membership.welcome(N3);
        membership.look(LATER);
        assertThat(membership.isBarred()).isTrue();
        assertThat(recorded).isZero();
        assertThat(membership.exclusion()).isEqualTo(refused).isPresent();
    }

    @Test
    @Tag("case-38")
    void aServerWithoutDataWaitsUntilAllFoundersHaveAcceptedIt() {
        MembershipWatch membership = membership(Set.of());
        assertThat(membership.isBarred()).isTrue();
        assertThat(stages).containsExactly(Identification.Stage.FOUNDING);
        membership.welcome(N2);
        obstacles.put(N3, "it is off");
        membership.look(LATER);
        assertThat(membership.isBarred()).isTrue();
        assertThat(membership.exclusion()).hasValueSatisfying(waiting -> {
            assertThat(waiting.reason()).isEqualTo(Exclusion.Reason.WAITING);
            assertThat(waiting.detail())
                    .startsWith("node n1 waits for n3: ")
                    .endsWith("; can't connect to node n3 at n3:1: it is off");
        });
        membership.welcome(N3);
        assertThat(membership.isBarred()).isFalse();
        assertThat(membership.exclusion()).isEmpty();
        assertThat(stages).containsExactly(Identification.Stage.FOUNDING, Identification.Stage.MEMBER);
    }

    @Test
    @Tag("case-38")
    void aServerWithAnotherDirectoryStaysBarredThoughOthersAcceptIt() {
        MembershipWatch membership = membership(Set.of(N3));
        obstacles.put(N3, "it refuses");
        membership.refused(N3, new Refusal(Refusal.Kind.OTHER_DIRECTORY, false, "wiped"));
        membership.welcome(N2);
        membership.look(LATER);
        assertThat(membership.isBarred()).isTrue();
        assertThat(givenUp).isEmpty();
        assertThat(membership.exclusion()).map(Exclusion::reason).contains(Exclusion.Reason.REFUSED);
    }

    /** The group may have moved on to other servers, and all founders may have been wiped since. */
    @Test
    @Tag("case-38")
    void aFounderWithAnotherDirectoryFoundsNothing() {
        MembershipWatch membership = membership(Set.of());
        membership.refused(N4, new Refusal(Refusal.Kind.OTHER_DIRECTORY, false, "wiped"));
        membership.welcome(N2);
        membership.welcome(N3);
        assertThat(membership.isBarred()).isTrue();
        assertThat(recorded).isZero();
        assertThat(membership.exclusion()).map(Exclusion::reason).contains(Exclusion.Reason.REFUSED);
        // The other server had a wrong directory itself, and now has the right one.
        membership.welcome(N4);
        assertThat(membership.isBarred()).isFalse();
    }

    /** Its peers may have run without it and lost their data since. Then only this server remembers the group. */
    @Test
    @Tag("case-38")
    void aFounderThatNeverReachedATermFoundsNothingAgain() {
        TestHardState hardState = new TestHardState();
        try (FoundersTransport transport = new FoundersTransport();
                RaftNode node = founder(transport, hardState)) {
            node.start();
            transport.receiver.onWelcome(N2);
            assertThat(hardState.load()).isEqualTo(HardState.INITIAL);
            transport.receiver.onWelcome(N3);
            assertThat(node.status().exclusion()).isEmpty();
        }
        assertThat(stages).containsExactly(Identification.Stage.FOUNDING, Identification.Stage.MEMBER);
        stages.clear();
        try (FoundersTransport transport = new FoundersTransport();
                RaftNode again = founder(transport, hardState)) {
            assertThat(stages).as("a member from the start").isEmpty();
            assertThat(again.status().exclusion()).isEmpty();
        }
    }

    @Test
    void aFounderWhoseDiskDoesNotTakeThatTheGroupIsFoundedHalts() {
        TestHardState hardState = new TestHardState();
        hardState.failWith(new StorageException("the disk is gone"));
        try (FoundersTransport transport = new FoundersTransport();
                RaftNode node = founder(transport, hardState)) {
            node.start();
            transport.receiver.onWelcome(N2);
            transport.receiver.onWelcome(N3);
            assertThat(node.halted()).failsWithin(TestTimeouts.DEFAULT);
            assertThat(stages).containsExactly(Identification.Stage.FOUNDING);
        }
    }

    private RaftNode founder(Transport transport, TestHardState hardState) {
        return RaftNode.builder(N1)
                .voters(List.of(N1, N2, N3))
                .log(new TestLog())
                .hardState(hardState)
                .transport(transport)
                .stateMachine(new TestMachine())
                .clock(SystemClock.INSTANCE)
                .options(RaftOptions.builder()
                        // This save is not about an election.
                        .electionTimeout(Duration.ofMinutes(10))
                        .build())
                .build();
    }

    private final class FoundersTransport extends RecordingTransport {
        @Override
        public Optional<Identification> identification() {
            return Optional.of(identification);
        }
    }

    @Test
    void anAbsentFounderIsGivenUpAfterOneFailedAttempt() {
        MembershipWatch membership = membership(Set.of(N3));
        membership.welcome(N2);
        membership.look(LATER);
        assertThat(membership.isBarred()).isTrue();
        obstacles.put(N3, "connection refused");
        assertThat(recorded).isZero();
        membership.look(LATER);
        assertThat(membership.isBarred()).isFalse();
        assertThat(givenUp).containsExactly(N3);
        assertThat(recorded).isEqualTo(1);
    }
}
