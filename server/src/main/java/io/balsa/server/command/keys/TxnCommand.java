package io.balsa.server.command.keys;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.TextFiles;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterCommand;
import io.balsa.server.command.shared.Output;
import io.balsa.server.json.JsonFields;
import io.balsa.server.json.JsonReader;
import io.balsa.server.json.TransactionRequest;
import io.balsa.server.json.WordReader;
import io.balsa.statemachine.transaction.ActionResult;
import io.balsa.statemachine.transaction.TransactionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code txn}: executes a transaction. */
@Command(
        name = "txn",
        description = {
            "Run an atomic transaction: check conditions, then apply all actions or none.",
            "Options come first. The keywords are those of the Java API, and each name or value is one " + "argument:",
            "  balsa txn when key stock/tea hasRevision 17 lock orders isHeldBy LEASE \\",
            "            then put stock/tea 41 delete cart/7 add counter sold 1 \\",
            "            otherwise get stock/tea",
            "Conditions:",
            "  key KEY exists|isAbsent|hasVersion N|hasRevision N|hasValue VALUE",
            "  keys PREFIX areUnchangedSince REVISION COUNT",
            "  lock NAME isFree|isHeldBy LEASE",
            "  counter|latch NAME is N|isAtLeast N",
            "  service NAME ID isRegistered|isAbsent|hasRegistration INDEX",
            "Actions:",
            "  put KEY VALUE, put KEY VALUE ttl DURATION, put KEY VALUE keepLifetime",
            "  delete KEY, get KEY",
            "  add|set counter|latch NAME N, add counter|latch NAME N floor N",
            "  getCounter NAME, getLatch NAME",
            "  release LEASE, deregister NAME ID",
            "Exits with code 95 if a condition fails."
        })
public final class TxnCommand extends ClusterCommand {
    private static final int SHORTEST_RESULT = 16;

    @Parameters(
            paramLabel = "WORDS",
            arity = "1..*",
            description = "The transaction, or - to read it from standard input, either as the HTTP API's JSON object "
                    + "or as the same words. In standard input, 'single quotes' are literal, \"double quotes\" hold a"
                    + " JSON string, and a trailing backslash continues the line. Quotes count only around a whole "
                    + "word, so {\"a\":1} and it's need no escaping.")
    private List<String> words;

    /** A value may look like an option. */
    @Spec
    void takeAllWords(CommandSpec command) {
        command.parser().stopAtPositional(true);
    }

    @Override
    public Integer call() {
        TransactionRequest transaction = read();
        TransactionResult result = cluster.request(client -> Cluster.await(transaction.commit(client)));
        Optional<String> failure = transaction.failure(result);
        if (output.isJson() || failure.isEmpty() || !result.results().isEmpty()) {
            output.print(transaction.json(result), lines(result));
        }
        failure.ifPresent(output::note);
        return (failure.isEmpty() ? ExitCode.OK : ExitCode.COMPARE_FAILED).code();
    }

    private TransactionRequest read() {
        try {
            if (!words.equals(List.of("-"))) {
                return TransactionRequest.of(words);
            }
            String input = TextFiles.decode("standard input", KvCommand.standardInput());
            return WordReader.isJson(input)
                    ? TransactionRequest.of(JsonFields.of("the transaction", JsonReader.read(input), "{\"then\":[…]}"))
                    : TransactionRequest.of(WordReader.read(input));
        } catch (IllegalArgumentException wrong) {
            throw new CommandFailure(ExitCode.USAGE, wrong.getMessage(), wrong);
        }
    }

    private List<String> lines(TransactionResult result) {
        List<List<String>> rows = new ArrayList<>();
        result.results().forEach(each -> rows.add(row(each)));
        List<String> lines = new ArrayList<>(List.of("revision " + result.revision()));
        if (!rows.isEmpty()) {
            lines.addAll(output.fittedTable(rows, SHORTEST_RESULT));
        }
        return lines;
    }

    private List<String> row(ActionResult result) {
        return switch (result) {
            case ActionResult.Written written -> List.of(written.key(), "written");
            case ActionResult.Deleted deleted -> List.of(deleted.key(), deleted.existed() ? "deleted" : "had no value");
            case ActionResult.Found found ->
                List.of(
                        found.key(),
                        found.value().map(value -> Output.cell(value.value())).orElse("has no value"));
            case ActionResult.Counted counted -> List.of(counted.counter().name(), Long.toString(counted.after()));
            case ActionResult.Released released -> List.of(released.lock().name(), "released");
            case ActionResult.Deregistered removed ->
                List.of(removed.name() + " " + removed.id(), removed.existed() ? "deregistered" : "was not registered");
            case ActionResult.Acquired _, ActionResult.Registered _ ->
                throw new IllegalStateException("the command has no action with the result " + result);
        };
    }
}
