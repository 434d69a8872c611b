package io.balsa.bench.command;

import io.balsa.bench.ServerProfilers;
import java.io.IOException;
import java.util.Map;
import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/** The main class of {@code benchmarks.jar}: JMH's own, with profilers that also cover the servers. */
public final class JmhMain {
    /** Names that stand for another benchmark with other defaults. */
    private static final Map<String, String> ALIASES = Map.of(
            "OpenLoopBenchmark", "ReplicationBenchmark rate=1000,5000,20000,100000 outstanding=4096",
            "NodesBenchmark", "ReplicationBenchmark product=balsa nodes=1,3,5,7 outstanding=256",
            "PutBenchmark", "ClusterBenchmark operation=PUT backend=NATIVE,REDIS",
            "TransactionBenchmark", "ClusterBenchmark operation=PUT backend=NATIVE,ETCD keys=1,2 outstanding=256",
            "UserBenchmark", "ClusterBenchmark operation=PUT outstanding=256");

    private JmhMain() {}

    /** Takes JMH's options. */
    public static void main(String[] arguments) throws IOException, RunnerException {
        try {
            CommandLineOptions jmh = new CommandLineOptions(arguments);
            if (isQuestion(jmh)) {
                org.openjdk.jmh.Main.main(arguments);
            } else {
                new Runner(options(jmh)).run();
            }
        } catch (CommandLineOptionException | NoBenchmarksException e) {
            // JMH explains the mistake, and exits.
            org.openjdk.jmh.Main.main(arguments);
        }
    }

    static boolean isQuestion(CommandLineOptions jmh) {
        return jmh.shouldHelp()
                || jmh.shouldList()
                || jmh.shouldListWithParams()
                || jmh.shouldListProfilers()
                || jmh.shouldListResultFormats();
    }

    static Options options(CommandLineOptions jmh) {
        ChainedOptionsBuilder options = new OptionsBuilder()
                .parent(jmh)
                .jvmArgsAppend(ServerProfilers.forkFlags(jmh).toArray(String[]::new));
        ALIASES.forEach((alias, meaning) -> {
            if (jmh.getIncludes().stream().anyMatch(include -> include.contains(alias))) {
                options.include(meaning.split(" ", 2)[0]);
                Presets.assignments(meaning).forEach((name, values) -> {
                    if (!jmh.getParameter(name).hasValue()) {
                        options.param(name, values.split(",", -1));
                    }
                });
            }
        });
        return options.build();
    }
}
