package io.balsa.bench.command;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that all presets share. A field is null if its option is not given. */
final class RunOptions {
    /** On two cores, Balsa's servers need up to this long to reach a flat rate. */
    static final int LONG_WARM_UP_SECONDS = 80;

    @Option(
            names = "--only",
            paramLabel = "PATTERN",
            description = "Only trials whose names contain this regular expression.")
    String only;

    @Option(names = "--list", description = "Prints the trials and their duration, and measures nothing.")
    boolean list;

    @Option(names = "--published", description = "At least three rounds, with longer warm-ups and measurements.")
    boolean published;

    @Option(names = "--rounds", paramLabel = "N", description = "Repetitions, each with fresh JVMs and servers.")
    Integer rounds;

    @Option(names = "--alone", description = "Each trial has the machine to itself, instead of taking turns.")
    boolean alone;

    @Option(names = "--max-warm-up", paramLabel = "SECONDS", description = "The longest wait for a flat rate.")
    Integer maxWarmUp;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "A fixed warm-up instead. Balsa's servers get 3 times as long, with TLS 1.5 times, and embedded nodes twice.")
    Integer warmUp;

    @Option(names = "--settle", paramLabel = "SECONDS", description = "JMH's warm-up iteration, which follows.")
    Double settle;

    @Option(names = "--measure", paramLabel = "SECONDS", description = "All iterations of a fork together.")
    Double measure;

    @Option(
            names = "--sync-delay",
            paramLabel = "MILLIS",
            description = "Added to each sync of each product. Needs Linux and cc.")
    double syncDelay;

    @Option(names = "--before", paramLabel = "JAR", description = "An earlier balsa.jar, as a further column.")
    Path before;

    @Option(names = "--jvm", paramLabel = "FLAGS", description = "Flags for each fork, separated by spaces.")
    String flags = "";

    @Option(
            names = "--page",
            paramLabel = "FILE",
            description = "Replaces the results in this Markdown file. Repeatable.")
    List<Path> pages = new ArrayList<>();

    @Option(names = "--resume", description = "Continues the last run; repeat its options.")
    boolean resume;

    @Option(
            names = "--directory",
            paramLabel = "DIRECTORY",
            description = "For the results. Default: below bench/target.")
    Path directory;

    @Parameters(hidden = true)
    List<String> jmhArguments = new ArrayList<>();

    /** The jar for Balsa's column; null for this build. */
    Path after;

    /** The iterations of a restart. */
    int restarts = 9;

    private int minRounds;

    /** Sets the options that the user has left open. */
    void defaults(int defaultRounds, int defaultMaxWarmUp, double defaultMeasure) {
        if (warmUp != null && maxWarmUp != null) {
            throw new IllegalArgumentException("--warm-up and --max-warm-up are mutually exclusive");
        }
        rounds = jmh().getForkCount().orElse(rounds);
        minRounds = Objects.requireNonNullElse(rounds, Math.max(published ? 3 : 1, defaultRounds));
        maxWarmUp = Objects.requireNonNullElse(maxWarmUp, published ? LONG_WARM_UP_SECONDS : defaultMaxWarmUp);
        // Forks differ more than the iterations of one, so a longer measurement would hardly narrow the interval.
        measure = Objects.requireNonNullElse(measure, Math.max(published ? 8 : 0, defaultMeasure));
        if (minRounds < 1
                || measure <= 0
                || Objects.requireNonNullElse(warmUp, maxWarmUp) < 0
                || syncDelay < 0
                || (settle != null && settle < 0)) {
            throw new IllegalArgumentException(
                    "--rounds, -f and --measure must be positive, and no time may be negative");
        }
    }

    /** Most profilers need a fork of JMH's own, and would also record the waits. */
    boolean allowsTurns() {
        return !alone
                && jmh().getProfilers().stream()
                        .allMatch(each -> each.getKlass().matches("gc|.*LatencyProfiler"));
    }

    int roundsOf(Trial trial) {
        return Objects.requireNonNullElse(rounds, Math.max(minRounds, trial.rounds()));
    }

    /** In seconds: the fixed length, or else the limit. */
    int warmUpOf(Trial trial) {
        return warmUp == null ? maxWarmUp : (int) Math.ceil(warmUp * trial.warmUpFactor());
    }

    CommandLineOptions jmh() {
        return parse(jmhArguments);
    }

    /** With a default directory for profiles. */
    CommandLineOptions jmh(Path profiles) {
        return parse(jmhArguments.stream()
                .map(word -> word.matches("(jfr|async)(:.+)?") && !word.contains("dir=")
                        ? word + (word.contains(":") ? ";" : ":") + "dir=" + profiles
                        : word)
                .toList());
    }

    private static CommandLineOptions parse(List<String> words) {
        try {
            return new CommandLineOptions(words.toArray(String[]::new));
        } catch (CommandLineOptionException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    Presets presets() {
        CommandLineOptions jmh = jmh();
        return new Presets(name -> jmh.getParameter(name).orElse(List.of()));
    }

    Pattern pattern() {
        try {
            return Pattern.compile(Objects.requireNonNullElse(only, ""));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "--only takes a regular expression, which '" + only + "' is not: " + e.getDescription(), e);
        }
    }
}
