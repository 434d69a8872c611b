package io.balsa.raft.internal.node.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.node.commands.Proposal;
import io.balsa.raft.port.ClientResponse;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

@SuppressWarnings("FutureReturnValueIgnored") // The table counts the requests, whatever their answers are.
class FailureCountsTest {
    private final RequestTable table = new RequestTable(new Budget("requests", 1, 1 << 20));

    private Proposal proposal() {
        return new Proposal(new byte[1], table);
    }

    @Test
    void aTableCountsItsRequestsAndThoseThatFailByReason() {
        Proposal first = proposal();
        table.admit(first, request -> {});
        CompletableFuture<ClientResponse> tooMany = table.admit(proposal(), request -> {});
        assertThat(tooMany).isCompletedWithValueMatching(ClientResponse.Busy.class::isInstance);
        assertThat(table.figures("command").pending()).isEqualTo(1);

        first.answer(new ClientResponse.Applied(1, new byte[0]));
        Proposal second = proposal();
        table.admit(second, request -> {});
        second.answer(new ClientResponse.Unknown("lost"));
        // Only the first answer counts.
        second.answer(new ClientResponse.Busy());

        NodeFigures.Requests figures = table.figures("command");
        assertThat(figures.accepted()).isEqualTo(2);
        assertThat(figures.pending()).isZero();
        assertThat(figures.failed().of("busy")).isEqualTo(1);
        assertThat(figures.failed().of("unknown")).isEqualTo(1);
        assertThat(FailureCounts.reasons().stream()
                        .mapToLong(figures.failed()::of)
                        .sum())
                .isEqualTo(2);
    }
}
