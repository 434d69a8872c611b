package io.balsa.bench.users;

import io.balsa.bench.LatencyProfiler;
import io.balsa.bench.cluster.ServerCluster;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;

/**
 * Runs {@link UserBenchmark} in one JVM for each product, setup and round, and saves the figures after each.
 *
 * @param jars for products that are not measured with the present classes
 * @param flags for each measured JVM, but not for its servers
 */
record Trials(Timing timing, Map<String, Path> jars, List<String> flags, boolean perProcess, Path directory) {
    static final String RESULTS = "results.tsv";

    private static final String CLASS_PATH = "java.class.path";

    /** In seconds. */
    record Timing(int warmUp, double settle, double measure) {
        /** Three JVMs of servers need longer to compile their code than one of a client or a group. */
        int warmUpOf(Trial trial) {
            double factor =
                    switch (trial.setup()) {
                        case SERVERS -> Work.isBalsa(trial.product()) ? 3 : 1;
                        case SECURED_SERVERS -> 1.5;
                        case EMBEDDED_NODES -> Work.isBalsa(trial.product()) ? 2 : 1;
                        case GROUP_ON_DISK, GROUP_IN_MEMORY, GROUP_OF_STORES, HOSTS_OF_1, HOSTS_OF_16, HOSTS_OF_256 ->
                            1;
                    };
            return (int) Math.ceil(factor * warmUp);
        }
    }

    /** What one JVM measures. */
    record Trial(Work.Setup setup, String product, List<Case> cases) {
        String name() {
            return setup.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + product;
        }
    }

    /** One round: the cases in whose names, with or without their load, the pattern is found. */
    static List<Trial> select(List<String> products, Pattern only) {
        List<Trial> trials = new ArrayList<>();
        for (Work.Setup setup : Work.Setup.values()) {
            for (String product : products) {
                List<Case> cases = Stream.of(Work.values())
                        .filter(work -> work.setup() == setup)
                        .flatMap(work -> work.casesOf(product).stream())
                        .filter(what -> {
                            String name = what.work().label() + ": " + product;
                            return only.matcher(name).find()
                                    || only.matcher(name + ", " + what.inFlight() + " in flight")
                                            .find();
                        })
                        .toList();
                if (!cases.isEmpty()) {
                    trials.add(new Trial(setup, product, cases));
                }
            }
        }
        return trials;
    }

    /**
     * Runs the trials that the figures lack, and returns whether all succeeded. Every second round runs in reverse order, so that a
     * machine that gets steadily slower or faster favours no product.
     */
    boolean run(List<Trial> trials, int rounds, Figures figures, PrintWriter out) throws IOException {
        Files.createDirectories(directory);
        jars.values().stream()
                .filter(jar -> launcherBeside(jar).isEmpty())
                .forEach(jar -> out.printf(
                        Locale.ROOT, "No java.sh is beside %s, so its servers get the present JVM options.%n", jar));
        List<Trial> order = new ArrayList<>(trials);
        boolean succeeded = true;
        for (int round = 1; round <= rounds; round++) {
            for (Trial trial : order) {
                if (!isMeasured(trial, round, figures)) {
                    out.printf(Locale.ROOT, "%d/%d %s%n", round, rounds, trial.name());
                    out.flush();
                    succeeded &= run(trial, round, figures, out);
                    figures.write(directory.resolve(RESULTS));
                }
            }
            Collections.reverse(order);
        }
        return succeeded;
    }

    private static boolean isMeasured(Trial trial, int round, Figures figures) {
        return trial.cases().stream()
                .allMatch(what -> has(figures, trial, what, UserBenchmark.RATE, round)
                        || has(figures, trial, what, UserBenchmark.FAILED, round));
    }

    private static boolean has(Figures figures, Trial trial, Case what, String figure, int round) {
        return figures.of(trial.product(), what.key(), figure).byRound().containsKey(round);
    }

    private boolean run(Trial trial, int round, Figures figures, PrintWriter out) {
        ChainedOptionsBuilder benchmark = new OptionsBuilder()
                .include(Pattern.quote(UserBenchmark.class.getName()))
                .param("cases", trial.cases().stream().map(Case::key).collect(Collectors.joining(" ")))
                .param("warmUpSeconds", String.valueOf(timing.warmUpOf(trial)))
                .param("settleSeconds", String.valueOf(timing.settle()))
                .param("measuredSeconds", String.valueOf(timing.measure()))
                .param("perProcess", String.valueOf(perProcess))
                .measurementIterations(1 + trial.cases().size());
        if (!fork(benchmark, trial.name(), trial.product(), round, figures, out)) {
            return false;
        }
        List<Case> failed = trial.cases().stream()
                .filter(what -> has(figures, trial, what, UserBenchmark.FAILED, round))
                .toList();
        failed.forEach(
                what -> out.printf(Locale.ROOT, "  %s failed, see %s%n", what.label(), logOf(trial.name(), round)));
        return failed.isEmpty();
    }

    private Path logOf(String trial, int round) {
        return directory.resolve(trial.replaceAll("[^a-zA-Z0-9]+", "-") + "-" + round + ".log");
    }

    /** Runs a benchmark in a JVM of its own, adds its findings to the figures, and returns whether it succeeded. */
    boolean fork(
            ChainedOptionsBuilder benchmark,
            String trial,
            String product,
            int round,
            Figures figures,
            PrintWriter out) {
        Path log = logOf(trial, round);
        try {
            for (IterationResult iteration : fork(benchmark, product, log)) {
                iteration.getSecondaryResults().forEach((name, figure) -> {
                    if (name.contains("/")) {
                        figures.put(round, product, name, figure.getScore());
                    }
                });
            }
            return true;
        } catch (RunnerException e) {
            out.printf(Locale.ROOT, "  failed, see %s%n", log);
            return false;
        }
    }

    private List<IterationResult> fork(ChainedOptionsBuilder benchmark, String product, Path log)
            throws RunnerException {
        Optional<Path> jar = Optional.ofNullable(jars.get(product)).map(Path::toAbsolutePath);
        Runner runner = new Runner(benchmark
                .param("product", product)
                .jvmArgs(jvmArguments(jar))
                .addProfiler(LatencyProfiler.class)
                .shouldFailOnError(true)
                .output(log.toString())
                .build());
        // JMH has no option for the class path of a fork: it passes on this property.
        String classes = System.getProperty(CLASS_PATH);
        jar.ifPresent(first -> System.setProperty(CLASS_PATH, first + File.pathSeparator + classes));
        try {
            return runner.runSingle().getBenchmarkResults().stream()
                    .flatMap(fork -> fork.getIterationResults().stream())
                    .toList();
        } finally {
            System.setProperty(CLASS_PATH, classes);
        }
    }

    private String[] jvmArguments(Optional<Path> jar) {
        Map<String, String> properties = new TreeMap<>();
        for (String name :
                List.of("balsa.bench.directory", ServerCluster.JAR_PROPERTY, ServerCluster.LAUNCHER_PROPERTY)) {
            Optional.ofNullable(System.getProperty(name)).ifPresent(value -> properties.put(name, value));
        }
        jar.ifPresent(path -> properties.put(ServerCluster.JAR_PROPERTY, path.toString()));
        jar.flatMap(Trials::launcherBeside)
                .ifPresent(path -> properties.put(ServerCluster.LAUNCHER_PROPERTY, path.toString()));
        List<String> arguments = new ArrayList<>(flags);
        properties.forEach((name, value) -> arguments.add("-D" + name + "=" + value));
        return arguments.toArray(String[]::new);
    }

    private static Optional<Path> launcherBeside(Path jar) {
        return Optional.of(jar.toAbsolutePath().resolveSibling("java.sh")).filter(Files::exists);
    }
}
