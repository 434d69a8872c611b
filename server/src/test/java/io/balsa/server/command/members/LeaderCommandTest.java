package io.balsa.server.command.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testrules.TestTimeouts;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader reports each transfer as done, and n1 wins the election that follows. */
@Tag("slow")
@Timeout(TestTimeouts.TEST_SECONDS)
class LeaderCommandTest {
    private volatile boolean hasTransferred;

    @AutoClose
    private final CoordinationNode node = CoordinationNodeAccess.clientService(
                    OneNode.builder(), service -> request -> respond(service, request))
            .start();

    /** Hides the status until the transfer, so that the command sees a new term after it. */
    private CompletableFuture<ClientResponse> respond(RaftService service, ClientRequest request) {
        if (request instanceof ClientRequest.TransferLeadership) {
            hasTransferred = true;
            return CompletableFuture.completedFuture(new ClientResponse.Done());
        }
        return request instanceof ClientRequest.Status && !hasTransferred
                ? CompletableFuture.completedFuture(new ClientResponse.Unavailable("no status yet"))
                : service.submit(request);
    }

    private Cli.Result transfer(String to, String format) {
        node.awaitReady(TestTimeouts.DEFAULT);
        return Cli.runAt(node.clientAddress(), "leader", "transfer", "--to", to, "--output", format, "--timeout=1m");
    }

    @Test
    void succeedsIfTheTargetWins() {
        assertThat(transfer("n1", "text")).isEqualTo(new Cli.Result(0, "n1 leads now\n", ""));
    }

    @Test
    void failsIfAnotherVoterWins() {
        Cli.Result result = transfer("n2", "text");
        assertThat(result.exitCode()).isEqualTo(ExitCode.NOT_APPLIED.code());
        assertThat(result.out()).isEqualTo("n1 leads now, not n2\n");
        assertThat(result.err()).contains("n2 is not the leader", "retry");
    }

    @Test
    void theJsonOfAFailureNamesTheWinner() {
        Cli.Result result = transfer("n2", "json");
        assertThat(result.exitCode()).isEqualTo(ExitCode.NOT_APPLIED.code());
        assertThat(result.json()).isEqualTo(Map.of("done", false, "leader", "n1"));
    }
}
