package io.balsa.bench.command;

import io.balsa.bench.ScratchDirectory;
import io.balsa.bench.report.Figures;
import io.balsa.bench.report.Report;
import io.balsa.bench.report.ScriptFormats;
import java.io.IOException;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code balsa bench}: chooses a preset for the {@link Harness}. */
@Command(
        name = "balsa bench",
        mixinStandardHelpOptions = true,
        description = {
            "Compares Balsa's locks and registry with Redis, ZooKeeper and Consul, and its Raft library with others,"
                    + " in about half an hour.",
            "Other options go to JMH, such as -prof gc or -p outstanding=16. With the name of a benchmark, JMH runs it directly. See bench/README.md."
        })
public final class BenchCommand implements Callable<Integer> {
    private static final int WARM_UP_SECONDS = 40;
    private static final int MEASURED_SECONDS = 8;

    @Spec
    private CommandSpec spec;

    @Mixin
    private RunOptions own;

    @ArgGroup
    private Choice choice = new Choice();

    /** One of them at most. */
    static final class Choice {
        @Option(
                names = "--preset",
                paramLabel = "NAME",
                description = "comparison (the default), one-caller, reads, round-trips, peers, neighbors, groups,"
                        + " failover, many-clients or components.")
        private String preset;

        @Option(names = "--quick", description = "Raft beside the strongest peers, in short trials.")
        private boolean quick;

        @Option(names = "--targets", description = "The main cases and Balsa's components.")
        private boolean targets;

        @Option(names = "--full", description = "All components and peers, with larger loads.")
        private boolean full;
    }

    /** The command's end is the process's. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        // JMH's options have several letters behind one dash.
        return new CommandLine(new BenchCommand())
                .setPosixClusteredShortOptionsAllowed(false)
                .setUnmatchedOptionsArePositionalParams(true)
                .setExecutionExceptionHandler((failure, command, parsed) -> {
                    if (!(failure instanceof IllegalArgumentException)) {
                        throw failure;
                    }
                    command.getErr().println("balsa bench: " + failure.getMessage());
                    return CommandLine.ExitCode.USAGE;
                });
    }

    @Override
    public Integer call() throws IOException, RunnerException {
        if (JmhMain.isQuestion(own.jmh()) || !own.jmh().getIncludes().isEmpty()) {
            return runJmh();
        }
        String preset = Objects.requireNonNullElse(choice.preset, "comparison");
        if (choice.quick) {
            preset = "quick";
            own.defaults(1, 15, 4);
        } else if (choice.targets) {
            preset = "targets";
            own.defaults(1, 20, 4);
        } else if (choice.full) {
            preset = "full";
            own.defaults(1, WARM_UP_SECONDS, 15);
        } else if (preset.equals("comparison")) {
            own.defaults(1, RunOptions.LONG_WARM_UP_SECONDS, 5);
        } else if (preset.equals("neighbors")) {
            own.defaults(1, 4, 9);
        } else {
            own.defaults(1, WARM_UP_SECONDS, MEASURED_SECONDS);
        }
        boolean searchesAll = own.only != null && choice.preset == null && preset.equals("comparison");
        List<Trial> trials = searchesAll
                ? own.presets().trials(preset, "components")
                : own.presets().trials(preset);
        own.directory = runDirectory(
                Objects.requireNonNullElse(
                        own.directory, ScratchDirectory.parent().resolve("results")),
                Harness.section(preset, own));
        return run(preset, trials, own);
    }

    private int runJmh() throws IOException, RunnerException {
        if (!spec.commandLine().getParseResult().matchedOptions().isEmpty()) {
            throw new IllegalArgumentException(
                    "the name of a benchmark goes only with JMH's options; select trials with --only");
        }
        if (JmhMain.isQuestion(own.jmh())) {
            JmhMain.main(own.jmhArguments.toArray(String[]::new));
            return 0;
        }
        Optional<String[]> preset = Aliases.asPreset(own.jmh(), own.jmhArguments);
        if (preset.isPresent()) {
            return commandLine().setOut(spec.commandLine().getOut()).execute(preset.get());
        }
        try {
            return new Runner(JmhMain.options(own.jmh())).run().isEmpty() ? 1 : 0;
        } catch (NoBenchmarksException e) {
            throw new IllegalArgumentException(
                    "no command or benchmark is called " + own.jmh().getIncludes() + "; see --help and -l", e);
        }
    }

    /** A new one named by the time, or the last one of this preset. */
    private Path runDirectory(Path parent, String section) throws IOException {
        Path fresh = parent.resolve(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT)
                .format(LocalDateTime.now(ZoneId.systemDefault())));
        if (!own.resume || !Files.isDirectory(parent)) {
            return fresh;
        }
        try (Stream<Path> runs = Files.list(parent)) {
            return runs.filter(run -> Files.exists(Harness.factsFile(run, section)))
                    .max(Comparator.naturalOrder())
                    .orElse(fresh);
        }
    }

    @Command(
            name = "as-users",
            mixinStandardHelpOptions = true,
            description = "Puts, locks, reads and commits beside Redis, etcd and jgroups-raft.")
    int asUsers(@Mixin RunOptions options) throws IOException {
        options.defaults(5, WARM_UP_SECONDS, MEASURED_SECONDS);
        return run(
                "as-users",
                options.only == null
                        ? options.presets().trials("as-users")
                        : options.presets().trials("as-users", "variants"),
                options);
    }

    @Command(
            name = "compare",
            mixinStandardHelpOptions = true,
            customSynopsis = "balsa bench compare BEFORE.jar [AFTER.jar] [OPTIONS]",
            description = "Compares two builds of Balsa, with the costs in each process.")
    int compare(@Mixin RunOptions options) throws IOException {
        // Only JMH knows which of the remaining words are values of its options.
        List<String> jars = options.jmh().getIncludes();
        if (jars.isEmpty() || jars.size() > 2) {
            throw new IllegalArgumentException("compare takes the earlier balsa.jar, and optionally the later one");
        }
        options.before = Path.of(jars.get(0));
        options.after = jars.size() == 2 ? Path.of(jars.get(1)) : null;
        options.jmhArguments.removeAll(jars);
        if (!options.jmhArguments.contains("gc")) {
            options.jmhArguments.addAll(List.of("-prof", "gc"));
        }
        options.only = Objects.requireNonNullElse(
                options.only, "^put: .*, (1|16|256) in|(^lock|embedded|fsync|follower|^256 busy).*, 256 in");
        options.defaults(1, 60, MEASURED_SECONDS);
        return run(
                "compare",
                options.presets().trials("as-users", "compare", "variants", "comparison").stream()
                        .filter(trial -> trial.column().equals(Figures.BALSA))
                        .toList(),
                options);
    }

    @Command(
            name = "rocksdb",
            mixinStandardHelpOptions = true,
            description = "Replicates the same RocksDB store with Balsa, SOFAJRaft and Ratis.")
    int rocksdb(
            @Mixin RunOptions options,
            @Option(
                            names = "--megabytes",
                            paramLabel = "N",
                            defaultValue = "1000",
                            description = "The size of the large store.")
                    int megabytes,
            @Option(names = "--restarts", paramLabel = "N", defaultValue = "9", description = "Per store and round.")
                    int restarts)
            throws IOException {
        if (megabytes < 1 || restarts < 1) {
            throw new IllegalArgumentException("--megabytes and --restarts must be at least 1");
        }
        options.restarts = restarts;
        options.jmhArguments.addAll(List.of("-p", "megabytes=" + megabytes));
        options.defaults(3, WARM_UP_SECONDS, MEASURED_SECONDS);
        List<Trial> trials = options.presets().trials("rocksdb");
        String tenth = BigDecimal.valueOf(megabytes, 1).stripTrailingZeros().toPlainString();
        trials.addAll(new Presets(name -> name.equals("megabytes") ? List.of(tenth) : List.of()).trials("restarts"));
        return run("rocksdb", trials, options);
    }

    @Command(
            name = "partitions",
            mixinStandardHelpOptions = true,
            description = "Moves, log entries and time until balance after a join, a leave and a crash.")
    int partitions(
            @Mixin RunOptions options,
            @Option(
                            names = "--counts",
                            paramLabel = "N",
                            split = ",",
                            defaultValue = "100,1000,10000",
                            description = "Numbers of partitions.")
                    List<Integer> counts,
            @Option(names = "--sessions", paramLabel = "N", defaultValue = "50", description = "Number of instances.")
                    int sessions)
            throws IOException {
        if (sessions < 3) {
            throw new IllegalArgumentException("it takes at least 3 sessions");
        }
        counts.forEach(count -> options.jmhArguments.addAll(List.of("-p", "count=" + count)));
        options.jmhArguments.addAll(List.of("-p", "instances=" + sessions));
        options.defaults(3, 0, MEASURED_SECONDS);
        List<Trial> trials = options.presets().trials("partitions");
        if (options.list) {
            return run("partitions", trials, options);
        }
        // Scripts read the table, so it is alone on standard output.
        int exitCode = run("partitions", trials, options, spec.commandLine().getErr());
        Figures figures = new Figures();
        figures.read(options.directory.resolve(Report.TSV));
        ScriptFormats.partitions(figures).forEach(spec.commandLine().getOut()::println);
        return exitCode;
    }

    private int run(String preset, List<Trial> trials, RunOptions options) throws IOException {
        return run(preset, trials, options, spec.commandLine().getOut());
    }

    private int run(String preset, List<Trial> trials, RunOptions options, PrintWriter out) throws IOException {
        options.directory = Objects.requireNonNullElse(
                options.directory, ScratchDirectory.parent().resolve(preset));
        String command = spec.commandLine().getParseResult().originalArgs().stream()
                .map(word -> word.matches("[-\\w=,./]+") ? word : "'" + word + "'")
                .collect(Collectors.joining(" ", "./balsa bench ", ""));
        return new Harness(preset, trials, options, out)
                .run(command.replaceAll(" --(page|directory)[ =]\\S+| --resume", "")
                        .strip());
    }
}
