package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.core.CoreOptions;
import io.balsa.raft.internal.memory.MemoryLogStorage;
import io.balsa.raft.internal.node.commands.AppendedProposals;
import io.balsa.raft.internal.node.commands.Proposal;
import io.balsa.raft.internal.node.commands.ProposalRun;
import io.balsa.raft.internal.node.leadership.LeaderFence;
import io.balsa.raft.internal.node.requests.Budget;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each command of a run gets exactly one response, and one that is true of it. */
class ProposalRunTest {
    private static final ClientRequest.Propose COMMAND = new ClientRequest.Propose(new byte[10]);

    private final Map<Integer, ClientResponse> responses = new TreeMap<>();
    private int duplicates;
    private final Responses receiver = (first, some) -> IntStream.range(0, some.size())
            .forEach(i -> duplicates += responses.put(first + i, some.get(i)) == null ? 0 : 1);

    private final RequestTable table = new RequestTable(new Budget("commands", 5, 1_000));
    private final AppendedProposals appended = new AppendedProposals(Optional::empty);

    private List<String> outcomes() {
        assertThat(duplicates).isZero();
        return responses.values().stream()
                .map(response -> response.getClass().getSimpleName())
                .toList();
    }

    private ProposalRun admit(int count) {
        ProposalRun run = new ProposalRun(Collections.nCopies(count, COMMAND), LeaderFence.NONE, receiver, table);
        assertThat(table.tryAdmit(run, admitted -> {})).isTrue();
        return run;
    }

    private void append(Proposal run, int count) {
        run.handOver();
        appended.appended(3, 7, Collections.nCopies(count, run));
    }

    private void apply(long term, long index) {
        appended.committed(index);
        appended.applied(term, index, new byte[0]);
        appended.tell();
    }

    @Test
    void theCommandsThatWereNotCommittedAreUnknownWhenLeadershipEnds() {
        append(admit(3), 3);
        apply(3, 7);
        assertThat(table.count()).isEqualTo(3);
        appended.leadershipEndedBefore(4);
        apply(3, 8);
        assertThat(outcomes()).containsExactly("Applied", "Unknown", "Unknown");
        assertThat(table.count()).isZero();
    }

    @Test
    void onlyTheCommandsWhoseEntriesWereReplacedAreNotApplied() {
        append(admit(3), 3);
        apply(3, 7);
        apply(3, 8);
        apply(4, 9);
        assertThat(outcomes()).containsExactly("Applied", "Applied", "NotLeader");
        assertThat(table.count()).isZero();
    }

    @Test
    void aNodeThatStopsAnswersTheRestOfARun() {
        append(admit(2), 2);
        apply(3, 7);
        table.close("the node stops");
        apply(3, 8);
        assertThat(outcomes()).containsExactly("Applied", "Unknown");
    }

    @Test
    void aRunThatWasNotHandedOverIsCertainlyNotApplied() {
        assertThat(admit(2)).isNotDone();
        table.close("the node stops");
        assertThat(outcomes()).containsExactly("Unavailable", "Unavailable");
    }

    @Test
    void eachCommandOfARunCountsForTheLimit() {
        assertThat(admit(3)).isNotDone();
        assertThat(table.tryAdmit(
                        new ProposalRun(Collections.nCopies(3, COMMAND), LeaderFence.NONE, receiver, table), run -> {}))
                .isFalse();
        assertThat(admit(2)).isNotDone();
    }

    private static SteppedNode leader() {
        return SteppedNode.leader(RaftOptions.DEFAULT.compaction(), new MemoryLogStorage(), new TestSnapshots());
    }

    @Test
    void aCommandThatIsTooLargeIsRejectedAloneAndTheOthersKeepTheirOrder() {
        SteppedNode node = leader();
        ClientRequest.Propose tooLarge = new ClientRequest.Propose(new byte[RaftOptions.DEFAULT.maxCommandBytes() + 1]);
        ClientRequest.Propose upkeep = new ClientRequest.Propose(new byte[10], true);
        node.parts.admission.admitAll(
                List.of(COMMAND, COMMAND, tooLarge, COMMAND, upkeep, COMMAND), LeaderFence.NONE, receiver);
        node.pass(2 * CoreOptions.USUAL_GATHERING_MILLIS);

        assertThat(outcomes()).containsExactly("Applied", "Applied", "Invalid", "Applied", "Applied", "Applied");
        responses.remove(2);
        assertThat(responses.values().stream().map(response -> ((ClientResponse.Applied) response).index()))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void theCoreTakesTheBeginningOfARunThatExceedsItsLimit() {
        SteppedNode node = leader();
        ClientRequest.Propose large = new ClientRequest.Propose(new byte[1 << 20]);
        node.parts.admission.admitAll(Collections.nCopies(9, large), LeaderFence.NONE, receiver);
        node.pass(2 * CoreOptions.USUAL_GATHERING_MILLIS);

        assertThat(String.join(" ", outcomes())).matches("(Applied )+(Busy ?)+");
        assertThat(responses).hasSize(9);
        assertThat(((ClientResponse.Busy) responses.get(8)).reason()).contains("maxUncommittedBytes");
        assertThat(node.parts.admission.figures().get(0).pending()).isZero();
    }
}
