package io.balsa.statemachine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.Verification;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.machine.CoordinationMachine;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each administrative call has its effect when it returns: on the leader and on a follower, after its opposite, repeated, and interrupted. */
@Tag("slow")
class AdministrativeCallsTest {
    /** So that only the calls change the leader. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final NodeId N4 = NodeId.of("n4");

    /** What {@link CoordinationNode} and {@link RaftGroup} have in common. */
    private record Member(
            Function<MembershipChange, CompletableFuture<Void>> change,
            Function<NodeId, CompletableFuture<Void>> transfer,
            Function<Duration, CompletableFuture<Verification>> verify,
            Supplier<CompletableFuture<Long>> snapshot,
            Consumer<Duration> awaitReady,
            Supplier<NodeStatus> status,
            Runnable close) {}

    @TempDir
    Path data;

    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<NodeId, Member> members = new TreeMap<>();
    private boolean isGroup;
    private boolean isInterrupted;

    @AfterEach
    void closeTheLeaderLast() {
        members.values().stream()
                .sorted(Comparator.comparing(AdministrativeCallsTest::leads))
                .forEach(member -> member.close.run());
    }

    @ParameterizedTest(name = "{0}, on the {1}")
    @CsvSource({"CoordinationNode, leader", "CoordinationNode, follower", "RaftGroup, leader", "RaftGroup, follower"})
    void aCallThatSucceedsHasDoneItsJob(String type, String role) {
        isGroup = type.equals("RaftGroup");
        List.of(N1, N2, N3).forEach(this::addressOf);
        List.of(N1, N2, N3).forEach(this::start);
        members.values().forEach(member -> member.awaitReady.accept(TestTimeouts.DEFAULT));
        NodeId id = role.equals("leader") ? N1 : N2;
        Member caller = members.get(id);

        List.of(N1, N3, N1).forEach(voter -> transfer(caller, voter));
        for (NodeId voter : List.of(N2, N1)) {
            change(caller, new MembershipChange.Demote(voter), now -> now.isLearner(voter));
            assertRejected(() -> caller.transfer.apply(voter), "is not a voter");
            change(caller, new MembershipChange.Promote(voter), now -> now.isVoter(voter));
        }
        transfer(caller, N1);
        addAndRemove(caller);
        verifyAndSnapshot(caller);
        closeAndRestart(id);
    }

    private void addAndRemove(Member caller) {
        MembershipChange add = new MembershipChange.AddLearner(N4, addressOf(N4));
        assertRejected(() -> caller.change.apply(new MembershipChange.AddLearner(N4, "127.0.0.1")), "host:port");
        assertRejected(() -> caller.change.apply(new MembershipChange.Move(N3, "127.0.0.1:0")), "can't be 0");
        start(N4);
        change(caller, add, now -> now.isLearner(N4));
        change(caller, new MembershipChange.Move(N4, addressOf(N4)), now -> now.isLearner(N4));
        change(caller, new MembershipChange.Replace(N3, N4), now -> now.isVoter(N4) && !now.isMember(N3));
        assertRejected(() -> caller.change.apply(new MembershipChange.Replace(N4, N3)), "n3 is not a learner");
        change(caller, new MembershipChange.Remove(N4), now -> !now.isMember(N4));
        assertRejected(() -> caller.change.apply(add), "n4 was removed");
    }

    private void verifyAndSnapshot(Member caller) {
        twice(() -> {
            long applied = caller.status.get().lastApplied();
            assertThat(call(() -> caller.verify.apply(TestTimeouts.DEFAULT)).index())
                    .isGreaterThan(applied);
            assertThat(call(caller.snapshot)).isGreaterThanOrEqualTo(applied);
        });
    }

    private void closeAndRestart(NodeId id) {
        Member closed = members.get(id);
        long term = closed.status.get().term();
        twice(() -> call(() -> {
            closed.close.run();
            return CompletableFuture.completedFuture(id);
        }));
        if (id.equals(N1)) {
            assertThat(closed.status.get().term()).as("it has handed over").isGreaterThan(term);
        }
        assertRejected(() -> closed.transfer.apply(id), "closed");
        assertRejected(() -> closed.change.apply(new MembershipChange.Remove(id)), "closed");

        start(id);
        members.get(id).awaitReady.accept(TestTimeouts.DEFAULT);
        transfer(members.get(id), N1);
        change(members.get(id), new MembershipChange.Remove(id), now -> !now.isMember(id));
    }

    private void transfer(Member caller, NodeId voter) {
        twice(() -> {
            call(() -> caller.transfer.apply(voter));
            assertThat(members.get(voter).status.get().role()).isEqualTo(Role.LEADER);
            assertThat(caller.status.get().leader().map(LeaderHint::id)).contains(voter);
        });
    }

    private void change(Member caller, MembershipChange change, Predicate<Configuration> effect) {
        twice(() -> {
            call(() -> caller.change.apply(change));
            NodeStatus latest = members.values().stream()
                    .map(member -> member.status.get())
                    .max(Comparator.comparingLong(NodeStatus::commitIndex))
                    .orElseThrow();
            assertThat(latest.configuration())
                    .as("after %s", change)
                    .matches(effect)
                    .matches(now -> !now.isJoint());
        });
    }

    private void assertRejected(Supplier<CompletableFuture<Void>> call, String reason) {
        assertThatThrownBy(() -> call(call))
                .cause()
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining(reason);
    }

    private <T> T call(Supplier<CompletableFuture<T>> call) {
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
        try {
            return call.get().join();
        } finally {
            assertThat(Thread.interrupted()).isEqualTo(isInterrupted);
        }
    }

    /** Runs a step on an interrupted thread, and repeats it without the interrupt. */
    private void twice(Runnable step) {
        isInterrupted = true;
        step.run();
        isInterrupted = false;
        step.run();
    }

    private static boolean leads(Member member) {
        return member.status.get().role() == Role.LEADER;
    }

    private String addressOf(NodeId id) {
        return addresses.computeIfAbsent(id.value(), any -> "127.0.0.1:" + LocalPorts.free());
    }

    private void start(NodeId id) {
        members.put(id, isGroup ? startGroup(id) : startNode(id));
    }

    private Member startNode(NodeId id) {
        CoordinationNode.Builder builder = CoordinationNode.builder(id.value())
                .dataDirectory(data.resolve(id.value()))
                .electionTimeout(ELECTION_TIMEOUT)
                .handoverTimeout(ELECTION_TIMEOUT);
        addresses.forEach(builder::member);
        CoordinationNode node = (id.equals(N4) ? builder.join() : builder).start();
        return new Member(
                node::changeMembers,
                node::transferLeadership,
                node::verify,
                CoordinationNodeAccess.running(node).raft()::takeSnapshot,
                node::awaitReady,
                node::status,
                node::close);
    }

    private Member startGroup(NodeId id) {
        RaftGroup.Builder<?> builder = RaftGroup.builder(id.value())
                .dataDirectory(data.resolve(id.value()))
                .options(raft -> raft.electionTimeout(ELECTION_TIMEOUT).handoverTimeout(ELECTION_TIMEOUT))
                .stateMachine(new CoordinationMachine());
        addresses.forEach(builder::member);
        RaftGroup<?> group = (id.equals(N4) ? builder.join() : builder).start();
        return new Member(
                group::changeMembers,
                group::transferLeadership,
                group::verify,
                group::snapshotNow,
                group::awaitReady,
                group::status,
                group::close);
    }
}
