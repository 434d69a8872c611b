package io.balsa.server.command.transactions;

import io.balsa.raft.internal.health.HealthText;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.SagaJson;
import io.balsa.transaction.saga.SagaInfo;
import io.balsa.transaction.saga.SagaOperator;
import io.balsa.transaction.saga.SagaRefusedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code saga}: lists and shows sagas, and decides about those that wait for a human. */
@Command(
        name = "saga",
        description = "Inspect sagas and resolve those that need manual intervention.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({"list", "show", "retry", "compensate"})
public final class SagaCommand {
    private static final List<String> HEAD = List.of("SAGA", "STATE", "STEP", "FOR", "ERROR");
    private static final int SHORTEST_ERROR = 16;
    private static final int LARGEST_LIMIT = 10_000;

    @Command(
            name = "list",
            aliases = "ls",
            description = {
                "List unfinished sagas, starting with those that need manual intervention.",
                "Use `saga show` for details."
            })
    static void list(
            @Parameters(
                            paramLabel = "NAME",
                            arity = "0..1",
                            defaultValue = "",
                            description = "List only sagas of this definition.")
                    String name,
            @Option(names = "--all", description = "Include finished sagas that the cluster still retains.")
                    boolean isAll,
            @Option(
                            names = "--limit",
                            paramLabel = "COUNT",
                            defaultValue = "100",
                            description = "Maximum number of sagas to list. Default: ${DEFAULT-VALUE}.")
                    int limit,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        if (limit < 1 || limit > LARGEST_LIMIT) {
            throw new CommandFailure(ExitCode.USAGE, "--limit: must be from 1 to " + LARGEST_LIMIT + ", not " + limit);
        }
        List<SagaInfo> found = cluster.request(client -> new SagaOperator(client).list(name, isAll, limit + 1));
        List<SagaInfo> sagas = found.subList(0, Math.min(limit, found.size()));
        boolean more = found.size() > limit;
        output.print(
                new JsonObject()
                        .with("sagas", sagas.stream().map(SagaJson::listed).toList())
                        .with("more", more),
                lines(sagas, output));
        if (more && !output.isJson()) {
            output.note("there are more sagas; --limit shows more of them");
        }
    }

    /** Ids are never shortened, since users need them for `saga show`. The errors get the rest of the line. */
    private static List<String> lines(List<SagaInfo> sagas, Output output) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(HEAD);
        for (SagaInfo saga : sagas) {
            rows.add(List.of(
                    saga.name() + "/" + saga.id(),
                    SagaJson.name(saga.state()),
                    saga.step().orElse(""),
                    ago(saga.started()),
                    saga.error().or(saga::reason).orElse("")));
        }
        return output.fittedTable(rows, SHORTEST_ERROR);
    }

    private static String ago(Instant time) {
        Duration since = Duration.between(time, SystemClock.INSTANCE.timeOfDay());
        return HealthText.round(since.isNegative() ? Duration.ZERO : since);
    }

    /** The argument that names a saga. */
    static final class SagaName {
        @Parameters(paramLabel = "NAME/ID", description = "Definition name and saga ID, as shown by `saga list`.")
        private String text;

        String name() {
            return text.substring(0, slash());
        }

        String id() {
            return text.substring(slash() + 1);
        }

        private int slash() {
            int slash = text.indexOf('/');
            if (slash < 1 || slash == text.length() - 1) {
                throw new CommandFailure(
                        ExitCode.USAGE, "a saga looks like order/4711 (name/id), unlike '" + text + "'");
            }
            return slash;
        }

        CommandFailure missing() {
            return new CommandFailure(ExitCode.NOT_FOUND, "there is no saga '" + text + "', or not any more");
        }
    }

    @Command(name = "show", description = "Show the details of a saga.")
    static void show(@Mixin SagaName saga, @Mixin Cluster cluster, @Mixin Output output) {
        SagaInfo found = cluster.request(client -> new SagaOperator(client).find(saga.name(), saga.id()))
                .orElseThrow(saga::missing);
        output.print(SagaJson.of(found), lines(found));
    }

    private static List<String> lines(SagaInfo saga) {
        List<String> lines = new ArrayList<>();
        lines.add(SagaJson.name(saga.state())
                + saga.ended().map(ended -> ", ended " + ago(ended) + " ago").orElse("") + ", started "
                + ago(saga.started()) + " ago");
        saga.reason().ifPresent(reason -> lines.add("compensated since " + reason));
        saga.step().ifPresent(step -> saga.error()
                .ifPresent(
                        error -> lines.add("step " + step + " has failed " + times(saga.failures()) + ": " + error)));
        if (saga.takeovers() > 0) {
            lines.add("taken over " + times(saga.takeovers()) + " from a process that died or lost its lock");
        }
        if (!saga.input().isEmpty()) {
            lines.add("input " + saga.input());
        }
        saga.steps()
                .forEach(step -> lines.add("  " + step.name() + ": "
                        + SagaJson.name(step.state()).replace('_', ' ') + (step.isFinal() ? ", final" : "")));
        saga.data().forEach((name, value) -> lines.add("  " + name + " = " + value));
        return lines;
    }

    private static String times(int count) {
        return count == 1 ? "once" : count + " times";
    }

    @Command(name = "retry", description = "Retry the failed step of a saga that needs manual intervention.")
    static void retry(
            @Mixin SagaName saga,
            @Option(
                            names = "--done",
                            description = "Mark the step as completed manually and continue with the next one.")
                    boolean isDone,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        change(
                saga,
                cluster,
                output,
                operator -> isDone ? operator.skip(saga.name(), saga.id()) : operator.retry(saga.name(), saga.id()));
    }

    @Command(
            name = "compensate",
            description = {
                "Roll back a saga by running its compensations. A running step finishes first.",
                "Final steps cannot be compensated. If one may have started, this works only while the saga "
                        + "awaits manual intervention."
            })
    static void compensate(@Mixin SagaName saga, @Mixin Cluster cluster, @Mixin Output output) {
        change(saga, cluster, output, operator -> operator.compensate(saga.name(), saga.id()));
    }

    private SagaCommand() {}

    private static void change(SagaName saga, Cluster cluster, Output output, Function<SagaOperator, SagaInfo> change) {
        try {
            SagaInfo after = cluster.request(client -> change.apply(new SagaOperator(client)));
            output.print(SagaJson.of(after), SagaJson.name(after.state()));
        } catch (NoSuchElementException e) {
            throw saga.missing();
        } catch (SagaRefusedException refused) {
            throw new CommandFailure(ExitCode.COMPARE_FAILED, refused.getMessage(), refused);
        }
    }
}
