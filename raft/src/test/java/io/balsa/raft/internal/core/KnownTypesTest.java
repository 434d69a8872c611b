package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The core processes every type of {@link Input} and {@link Message}. The compiler does not check that for a chain of
 * {@code instanceof}. A type that the core forgets would otherwise be ignored without a sign.
 */
class KnownTypesTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");

    private final CoreCluster cluster = CoreCluster.of(3);
    private RaftCore follower;

    @BeforeEach
    void n1Leads() {
        cluster.elect("n1");
        cluster.settle();
        // The next heartbeat tells the follower that the first entry is committed.
        cluster.run(2 * CoreCluster.HEARTBEAT_MILLIS);
        follower = cluster.server(N2).core();
    }

    private List<Message> messagesOfEachType() {
        long term = follower.term();
        SnapshotDescription snapshot = new SnapshotDescription(snapshotOfFirstEntry(), 1, 0);
        return List.of(
                new Message.PreVote(N1, N2, term, 0, 0),
                new Message.PreVoteResponse(N1, N2, term, false),
                new Message.RequestVote(N1, N2, term, 0, 0, false),
                new Message.RequestVoteResponse(N1, N2, term, false),
                new Message.AppendEntries(N1, N2, term, 0, 0, List.of(), 0, 0, 0),
                new Message.AppendEntriesAccepted(N1, N2, term, 0, 0, 0),
                new Message.AppendEntriesRejected(N1, N2, term, 0, 0, 0, 0, 0),
                new Message.InstallSnapshot(N1, N2, term, snapshot, 0, new byte[0], 0),
                new Message.InstallSnapshotResponse(N1, N2, term, 1, 0),
                new Message.ReadIndexRequest(N1, N2, term, 1),
                new Message.ReadIndexResponse(N1, N2, term, 1, 0),
                // Last, because it makes the follower campaign in the next term.
                new Message.TimeoutNow(N1, N2, term));
    }

    private List<Input> inputsOfEachType() {
        return List.of(
                new Input.Tick(1),
                new Input.Suspended(),
                new Input.Receive(messagesOfEachType().get(0)),
                new Input.Propose(1, EntryType.COMMAND, new byte[0]),
                new Input.ReadIndex(2),
                new Input.LeaseRead(3),
                new Input.ChangeMembership(4, new MembershipChange.Remove(N1)),
                new Input.MembersMoved(Map.of()),
                new Input.TransferLeadership(5, Optional.empty()),
                new Input.SnapshotTaken(snapshotOfFirstEntry(), 1, false),
                new Input.SnapshotChunkStored(N1, follower.term(), 1, 0),
                new Input.SnapshotReceived(snapshotOfFirstEntry()),
                new Input.SnapshotSendEnded(N1),
                new Input.Persisted(0),
                new Input.Applied(0),
                new Input.Unreachable(N1),
                new Input.Bar(true));
    }

    private SnapshotMetadata snapshotOfFirstEntry() {
        return new SnapshotMetadata(1, follower.term(), 0, follower.configuration());
    }

    @Test
    void theCoreProcessesEveryTypeOfMessage() {
        List<Message> messages = messagesOfEachType();
        assertThat(messages)
                .extracting(Object::getClass)
                .containsExactlyInAnyOrder(Message.class.getPermittedSubclasses());
        messages.forEach(message -> follower.step(new Input.Receive(message)));
    }

    @Test
    void theCoreProcessesEveryTypeOfInput() {
        List<Input> inputs = inputsOfEachType();
        assertThat(inputs).extracting(Object::getClass).containsExactlyInAnyOrder(Input.class.getPermittedSubclasses());
        inputs.forEach(follower::step);
    }

    /** The interface is sealed, so only null is not of a known type. */
    @Test
    void anInputOfAnUnknownTypeHaltsTheNode() {
        assertThatThrownBy(() -> follower.step(null))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("every type of input");
    }
}
