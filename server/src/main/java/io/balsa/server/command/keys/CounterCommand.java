package io.balsa.server.command.keys;

import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.CounterJson;
import io.balsa.server.json.JsonObject;
import io.balsa.statemachine.session.CounterUpdate;
import io.balsa.statemachine.session.CounterValue;
import io.balsa.statemachine.session.Counters;
import io.balsa.statemachine.session.StateClient;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code counter}: reads and changes the cluster's counters, and the counts of its latches. */
@Command(
        name = "counter",
        description = {
            "Read and update atomic counters.",
            "A counter is a signed 64-bit integer that starts at 0. Put -- before a negative number: "
                    + "balsa counter add jobs -- -3"
        },
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({"get", "add", "set"})
public final class CounterCommand {
    /** The options that name a counter. */
    static final class Which {
        @Parameters(index = "0", paramLabel = "NAME", description = "Counter name.")
        private String name;

        @Option(names = "--latch", description = "Use the countdown latch with this name instead of the counter.")
        private boolean latch;

        private Counters of(StateClient client) {
            return latch ? client.latches() : client.counters();
        }
    }

    @Command(name = "get", description = "Print a counter's value.")
    static void get(@Mixin Which which, @Mixin Cluster cluster, @Mixin Output output) {
        cluster.send(client -> {
            CounterValue found = which.of(client).get(which.name);
            output.print(
                    new JsonObject()
                            .with("name", which.name)
                            .with("value", found.value())
                            .withIf(found.changedIndex() > 0, "changedIndex", found.changedIndex()),
                    Long.toString(found.value()));
        });
    }

    @Command(
            name = "add",
            aliases = "increment",
            description = {
                "Add to a counter and print the new value.",
                "An overflow is rejected. A latch never goes below 0."
            })
    static void add(
            @Mixin Which which,
            @Parameters(
                            index = "1",
                            paramLabel = "DELTA",
                            arity = "0..1",
                            defaultValue = "1",
                            description = "Amount to add. Default: ${DEFAULT-VALUE}.")
                    long delta,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        cluster.send(client -> {
            Counters counters = which.of(client);
            CounterUpdate update = which.latch ? counters.add(which.name, delta, 0) : counters.add(which.name, delta);
            printUpdated(output, which.name, update);
        });
    }

    @Command(name = "set", description = "Set a counter and print its value. Setting it to 0 deletes it.")
    static void set(
            @Mixin Which which,
            @Parameters(index = "1", paramLabel = "VALUE", description = "New value.") long value,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        cluster.send(client -> printUpdated(output, which.name, which.of(client).set(which.name, value)));
    }

    private CounterCommand() {}

    private static void printUpdated(Output output, String name, CounterUpdate update) {
        Map<String, Object> json = CounterJson.of(name, update);
        output.print(json, Long.toString(update.after()));
        if (!update.applied()) {
            throw new CommandFailure(ExitCode.COMPARE_FAILED, "'" + name + "' would be below 0, and was not changed");
        }
    }
}
