package io.balsa.server.command.status;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.group.verify.VerifyRequests;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Verification;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.OperatorCommand;
import io.balsa.server.command.shared.Output;
import io.balsa.server.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code verify}: compares the replicas. */
@Command(
        name = "verify",
        description = {
            "Check that all members have the same state.",
            "Each member computes a digest at the same log index. One that differs reports it in `balsa health` until it is rebuilt. "
                    + "Nothing is erased. The default --timeout of this command is 1m. "
                    + "Exit codes: 0 all agree, 103 replicas differ, 97 a member was not compared, 90 no result."
        })
public final class VerifyCommand extends OperatorCommand {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(1);

    /** Lets the node's own timeout come first, since it knows the reason. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    @Override
    public Integer call() {
        Verification result = request();
        List<String> lines = new ArrayList<>(table(result));
        if (result.isConsistent()) {
            lines.add("all members have the same state at index " + result.index());
        }
        output.print(json(result), lines);
        if (!result.differing().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.REPLICAS_DIFFER,
                    "replicas differ at index " + result.index() + ": "
                            + result.differing().stream().map(NodeId::toString).collect(Collectors.joining(", "))
                            + "; see \"Verify the replicas\" in docs/operations/operations.md");
        } else if (!result.isConsistent()) {
            throw new CommandFailure(
                    ExitCode.VERDICT_UNKNOWN, "no difference was found, but not all members were compared");
        }
        return ExitCode.OK.code();
    }

    private Verification request() {
        Duration timeout = cluster.hasOwnTimeout() ? cluster.timeout() : DEFAULT_TIMEOUT;
        Duration wait = timeout.plus(MARGIN);
        ClientResponse.Answer answer =
                cluster.administer(client -> client.attemptTimeout(wait), client -> Dispatcher.of(client)
                        .askAny(VerifyRequests.of(timeout), true, wait, VerifyCommand::interpret));
        return VerifyRequests.decode(answer.answer()).orElseThrow();
    }

    private static ClientResponse interpret(ClientResponse response) {
        boolean isUnknown = response instanceof ClientResponse.Invalid
                || (response instanceof ClientResponse.Answer answer
                        && VerifyRequests.decode(answer.answer()).isEmpty());
        return isUnknown ? new ClientResponse.Unavailable("its version of Balsa can't verify; upgrade it") : response;
    }

    private static List<String> table(Verification result) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("ID", "STATUS", "DIGEST", "DETAIL"));
        for (Verification.Member member : result.members()) {
            rows.add(List.of(
                    member.id().toString(),
                    statusOf(member).replace('_', ' '),
                    member.digest().isEmpty() ? "-" : member.digest(),
                    member.detail()));
        }
        return Output.table(rows);
    }

    private static JsonObject json(Verification result) {
        return new JsonObject()
                .with("consistent", result.isConsistent())
                .with("index", result.index())
                .with("differing", result.differing())
                .with(
                        "members",
                        result.members().stream()
                                .map(member -> new JsonObject()
                                        .with("id", member.id())
                                        .with("status", statusOf(member))
                                        .with("digest", member.digest().isEmpty() ? null : member.digest())
                                        .with("detail", member.detail()))
                                .toList());
    }

    private static String statusOf(Verification.Member member) {
        return member.status().name().toLowerCase(Locale.ROOT);
    }
}
