package io.balsa.server.command.simulation;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.base.FileTrouble;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import io.balsa.simulation.history.Counterexample;
import io.balsa.simulation.history.History;
import io.balsa.simulation.history.HistoryFormatException;
import io.balsa.simulation.history.Limits;
import io.balsa.simulation.history.LinearizabilityChecker;
import io.balsa.simulation.history.Operation;
import io.balsa.simulation.history.Shortness;
import io.balsa.simulation.history.Verdict;
import io.balsa.simulation.history.WrongModelException;
import io.balsa.simulation.internal.history.CounterexampleText;
import io.balsa.simulation.internal.history.HistoryReader;
import io.balsa.simulation.internal.history.KnownModel;
import io.balsa.simulation.internal.history.TimelinePage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code history}: checks histories of clients. */
@Command(
        name = "history",
        description = "Check client histories for linearizability.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands(value = "check", classes = HistoryCommand.Check.class)
public final class HistoryCommand {
    @Command(
            name = "check",
            description = {
                "Check whether a history is linearizable. If not, show the shortest counterexample found.",
                "Accepts JSON Lines, Jepsen register logs, and get/put/append events; see "
                        + "docs/internals/histories.md."
            })
    static final class Check implements Callable<Integer> {
        @Parameters(paramLabel = "FILE", description = "History file.")
        private Path file;

        @Option(
                names = "--model",
                paramLabel = "register|kv|lock|counter|queue|txn",
                description = "Data type that the operations act on. Optional if the file format implies it.")
        private KnownModel model;

        @Option(
                names = "--html",
                paramLabel = "FILE",
                description = "Also write the counterexample as an HTML timeline.")
        private Path html;

        @Option(
                names = "--limit",
                paramLabel = "DURATION",
                defaultValue = "10s",
                description = "Time limit for the check. Default: ${DEFAULT-VALUE}.")
        private Duration limit;

        @Mixin
        private Output output;

        @Override
        public Integer call() {
            History history = read();
            KnownModel judge =
                    model != null ? model : KnownModel.of(history.form()).orElse(null);
            if (judge == null) {
                throw new CommandFailure(
                        ExitCode.USAGE,
                        file + " does not say which model its operations use; add --model register, kv, lock, "
                                + "counter, queue or txn");
            }
            Verdict verdict = judge(history, judge);
            verdict.counterexample().filter(found -> html != null).ifPresent(this::writePage);
            output.print(json(verdict, judge), lines(verdict, judge));
            return switch (verdict.outcome()) {
                case LINEARIZABLE -> ExitCode.OK.code();
                case NOT_LINEARIZABLE ->
                    throw new CommandFailure(ExitCode.NOT_LINEARIZABLE, file + " is not linearizable");
                case UNKNOWN ->
                    throw new CommandFailure(
                            ExitCode.VERDICT_UNKNOWN,
                            "cannot tell whether " + file + " is linearizable: " + verdict.reason()
                                    + "; try a longer --limit");
            };
        }

        private History read() {
            try {
                return HistoryReader.read(file);
            } catch (NoSuchFileException e) {
                throw new CommandFailure(ExitCode.INPUT_UNREADABLE, "there is no file " + file, e);
            } catch (HistoryFormatException e) {
                throw new CommandFailure(ExitCode.INPUT_UNREADABLE, e.getMessage(), e);
            } catch (IOException e) {
                throw new CommandFailure(
                        ExitCode.INPUT_UNREADABLE, file + " cannot be read: " + FileTrouble.reasonOf(e), e);
            }
        }

        private Verdict judge(History history, KnownModel judge) {
            try {
                return new LinearizabilityChecker(Limits.DEFAULT.withTime(limit)).check(judge.model(), history);
            } catch (WrongModelException e) {
                throw new CommandFailure(ExitCode.INPUT_UNREADABLE, file + ": " + e.getMessage(), e);
            }
        }

        private void writePage(Counterexample counterexample) {
            try {
                Files.writeString(html, TimelinePage.write(counterexample), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new CommandFailure(ExitCode.FAILURE, html + " cannot be written: " + FileTrouble.reasonOf(e), e);
            }
        }

        private List<String> lines(Verdict verdict, KnownModel judge) {
            List<String> lines = new ArrayList<>();
            lines.add(String.format(
                    Locale.ROOT,
                    "%s: %s as %s, %s, %s",
                    file,
                    nameOf(verdict.outcome()),
                    nameOf(judge),
                    count(verdict.operations(), "operation"),
                    count(verdict.partitions(), "key")));
            verdict.counterexample().ifPresent(found -> {
                lines.add("");
                lines.addAll(CounterexampleText.lines(found));
            });
            if (html != null) {
                lines.add("");
                lines.add(
                        verdict.counterexample().isPresent()
                                ? "timeline: " + html
                                : "no timeline written, since the history is linearizable");
            }
            return lines;
        }

        private Map<String, Object> json(Verdict verdict, KnownModel judge) {
            Map<String, Object> json = new JsonObject()
                    .with("file", file.toString())
                    .with("verdict", verdict.outcome().name().toLowerCase(Locale.ROOT))
                    .with("model", nameOf(judge))
                    .with("operations", verdict.operations())
                    .with("partitions", verdict.partitions())
                    .withIf(!verdict.reason().isEmpty(), "reason", verdict.reason());
            verdict.counterexample().ifPresent(found -> {
                json.put("key", found.key());
                json.put("shortest", found.shortness() == Shortness.SHORTEST);
                json.put("irreducible", found.shortness().isIrreducible());
                json.put("part", found.part().stream().map(Check::json).toList());
                json.put("stuck", found.stuck().stream().map(Check::json).toList());
            });
            return json;
        }

        private static Map<String, Object> json(Operation operation) {
            return new JsonObject()
                    .with("client", operation.client())
                    .with("op", operation.op())
                    .with("key", operation.key())
                    .with("args", operation.args())
                    .with("call", operation.callNanos())
                    .withIf(!operation.isUnknown(), "return", operation.returnNanos())
                    .with("status", operation.status().spelling())
                    .with("output", operation.output());
        }

        private static String nameOf(Enum<?> value) {
            return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }

        private static String count(int number, String thing) {
            return number + " " + thing + (number == 1 ? "" : "s");
        }
    }
}
