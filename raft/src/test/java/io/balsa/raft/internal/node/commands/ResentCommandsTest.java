package io.balsa.raft.internal.node.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.node.leadership.LeaderFence;
import io.balsa.raft.internal.node.requests.Budget;
import io.balsa.raft.internal.node.requests.RequestTable;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.CommandEnvelope;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResentCommandsTest {
    private static final ClientResponse APPLIED = new ClientResponse.Applied(7, new byte[1]);

    private final RequestTable table = new RequestTable(new Budget("commands", 100, Long.MAX_VALUE));
    private final ResentCommands resends =
            new ResentCommands(command -> new CommandEnvelope(false, command[1], command[2], 0, "user-" + command[0]));

    private static byte[] command(int user, int session, int sequence) {
        byte[] command = new byte[ResentCommands.MIN_BYTES];
        command[0] = (byte) user;
        command[1] = (byte) session;
        command[2] = (byte) sequence;
        return command;
    }

    private Proposal proposal(int user, int session, int sequence) {
        return new Proposal(command(user, session, sequence), table);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachResendGetsTheResponseOfTheEntry(boolean isRun) {
        Proposal original = isRun
                ? new ProposalRun(
                        List.of(new ClientRequest.Propose(command(1, 1, 1))),
                        LeaderFence.NONE,
                        (first, some) -> {},
                        table)
                : proposal(1, 1, 1);
        resends.proposed(original);
        List<Proposal> copies = List.of(proposal(1, 1, 1), proposal(1, 1, 1));
        assertThat(copies).allMatch(resends::tryJoin).noneMatch(Proposal::isDone);

        original.answerNext(List.of(APPLIED));

        assertThat(copies).allMatch(copy -> APPLIED.equals(copy.getNow(null)));
        assertThat(resends.tryJoin(proposal(1, 1, 1))).as("after the response").isFalse();
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 1", "1, 2, 1", "1, 1, 2"})
    void aCommandOfAnotherUserOrSessionOrNumberDoesNotJoin(int user, int session, int sequence) {
        resends.proposed(proposal(1, 1, 1));
        assertThat(resends.tryJoin(proposal(user, session, sequence))).isFalse();
    }

    @Test
    void commandsWithoutASessionAreNoResends() {
        resends.proposed(proposal(1, 0, 0));
        assertThat(resends.tryJoin(proposal(1, 0, 0))).isFalse();
    }

    @Test
    void theOutcomeOfAResendIsUnknownIfTheNodeStops() {
        resends.proposed(proposal(1, 1, 1));
        Proposal copy = proposal(1, 1, 1);
        assertThat(resends.tryJoin(copy)).isTrue();

        copy.abandon("the node stops");

        assertThat(copy).isCompletedWithValueMatching(ClientResponse.Unknown.class::isInstance);
    }
}
