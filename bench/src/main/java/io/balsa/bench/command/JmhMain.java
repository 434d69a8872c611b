package io.balsa.bench.command;

import io.balsa.bench.ServerProfilers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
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
    private JmhMain() {}

    /** Takes JMH's options. */
    public static void main(String[] arguments) throws IOException, RunnerException {
        try {
            CommandLineOptions jmh = new CommandLineOptions(arguments);
            Optional<String[]> preset = Aliases.asPreset(jmh, List.of(arguments));
            if (isQuestion(jmh)) {
                org.openjdk.jmh.Main.main(arguments);
            } else if (preset.isPresent()) {
                BenchCommand.main(preset.get());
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
                .jvmArgs(jmh.getJvmArgs().orElse(ForkFlags.inherited()).toArray(String[]::new))
                .jvmArgsAppend(ServerProfilers.forkFlags(jmh).toArray(String[]::new));
        Aliases.resolve(jmh, options);
        return options.build();
    }
}
