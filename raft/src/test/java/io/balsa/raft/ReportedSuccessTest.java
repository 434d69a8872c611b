package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.client.engine.MemberChanges;
import io.balsa.raft.internal.group.settings.GroupMemberCommands;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.testrules.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A leader reports success, although the caller may not have what it asked for. */
class ReportedSuccessTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");
    private static final NodeId REJOINED = N3.onNewDisk("00000001").orElseThrow();

    /** Who wins the election after each transfer; then nobody. */
    private final Queue<NodeId> winners = new ConcurrentLinkedQueue<>();

    private volatile Configuration members = Configuration.of(List.of(N1, N2, REJOINED));

    /** What each change of members or of the leader does, and its response. */
    private volatile Supplier<ClientResponse> onChange = ClientResponse.Done::new;

    private volatile Optional<NodeId> leader = Optional.of(N1);

    @AutoClose
    private final Timer timer = new ThreadTimer("changes");

    @AutoClose
    private final RaftClient client = new RaftClientBuilder()
            .service(N1.value(), request -> respond(N1, request))
            .connector(address -> request -> respond(NodeId.of(address), request))
            .build();

    private final MemberChanges changes = new MemberChanges(client, N1.value(), timer);

    private CompletableFuture<ClientResponse> respond(NodeId id, ClientRequest request) {
        if (!(request instanceof ClientRequest.Status)) {
            leader = Optional.ofNullable(winners.poll());
            return CompletableFuture.completedFuture(onChange.get());
        }
        Role role = leader.equals(Optional.of(id)) ? Role.LEADER : Role.FOLLOWER;
        Optional<LeaderHint> hint = leader.map(known -> new LeaderHint(known, known.value(), 0));
        return CompletableFuture.completedFuture(new ClientResponse.Status(new NodeStatus(
                "c",
                id,
                role,
                1,
                hint,
                members,
                0,
                0,
                0,
                1,
                0,
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty())));
    }

    @Test
    void aTransferIsRetriedIfAnotherVoterWins() {
        winners.addAll(List.of(N2, REJOINED));
        changes.transferLeadership(N3, TestTimeouts.DEFAULT).join();
        assertThat(leader).contains(REJOINED);
    }

    @Test
    void aTransferFailsIfNobodyWins() {
        assertThat(changes.transferLeadership(N2, Duration.ofMillis(100)))
                .failsWithin(TestTimeouts.DEFAULT)
                .withThrowableThat()
                .withCauseInstanceOf(RequestException.class);
    }

    @Test
    void aTransferFailsIfTheNodeStopsDuringTheElection() {
        CompletableFuture<Void> transfer = changes.transferLeadership(N2, Duration.ofDays(1));
        changes.end();
        assertThatThrownBy(transfer::join)
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("knows no new leader");
    }

    private CompletableFuture<Void> removeByName() {
        winners.addAll(List.of(N1, N1, N1));
        return changes.change(new MembershipChange.Remove(N3), TestTimeouts.DEFAULT);
    }

    @Test
    void aRemovalByTheNameOfARejoinedMemberFailsWithItsId() {
        onChange = () -> {
            throw new AssertionError("the leader got a request");
        };
        assertThatThrownBy(removeByName()::join)
                .hasCauseInstanceOf(NotAppliedException.class)
                .hasMessageEndingWith("use its ID, " + REJOINED.value());
        assertThat(new GroupMemberCommands().remove(REJOINED)).contains(REJOINED.value());
    }

    @Test
    void aRemovalOfThePredecessorSucceedsAfterARetry() {
        members = Configuration.of(List.of(N1, N2, N3, REJOINED));
        onChange = () -> {
            members = Configuration.of(List.of(N1, N2, REJOINED));
            onChange = ClientResponse.Done::new;
            return new ClientResponse.Refused(true, "another change is in progress");
        };
        removeByName().join();

        assertThatThrownBy(removeByName()::join).hasMessageEndingWith(REJOINED.value());
    }

    @Test
    void aRemovalWithAnUnknownOutcomeCanBeRepeated() {
        members = Configuration.of(List.of(N1, N2, N3, REJOINED));
        onChange = () -> new ClientResponse.Unknown("the leader has changed");
        assertThatThrownBy(changes.change(new MembershipChange.Remove(N3), Duration.ofMillis(500))::join)
                .hasCauseInstanceOf(OutcomeUnknownException.class);
        members = Configuration.of(List.of(N1, N2, REJOINED));
        onChange = ClientResponse.Done::new;

        assertThat(removeByName()).succeedsWithin(TestTimeouts.DEFAULT);
    }
}
