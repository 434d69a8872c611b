package io.balsa.bench.command;

import io.balsa.bench.LatencyProfiler;
import io.balsa.bench.ServerProfilers;
import io.balsa.bench.WarmUp;
import io.balsa.bench.cluster.ServerCluster;
import io.balsa.bench.growth.SmallHeapBenchmark;
import io.balsa.bench.report.Report;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/** Runs a trial as one fork of JMH. The user's JMH options override the preset. */
final class Forks {
    private static final String CLASS_PATH = "java.class.path";
    private static final int ITERATIONS = 4;

    private final RunOptions options;
    private final Optional<Path> slowJava;

    Forks(RunOptions options) throws IOException {
        this.options = options;
        this.slowJava = options.syncDelay > 0
                ? Optional.of(delayingSyncs(
                        options.jmh()
                                .getJvm()
                                .orElse(Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString()),
                        options.syncDelay,
                        options.directory))
                : Optional.empty();
    }

    /** Compiles a wrapper that runs the program with slower syncs. */
    private static Path delayingSyncs(String program, double millis, Path directory) throws IOException {
        Path source = Files.writeString(directory.resolve("slow-sync.c"), Report.resource(Forks.class, "slow-sync.c"));
        Path wrapper = directory.resolve("slow-sync").toAbsolutePath();
        Process compiler = new ProcessBuilder(
                        "env",
                        "cc",
                        "-O2",
                        "-DJAVA=\"" + program + '"',
                        "-DDELAY_NANOS=" + Math.round(millis * 1e6),
                        "-o",
                        wrapper.toString(),
                        source.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (compiler.onExit().join().exitValue() != 0) {
            throw new IllegalArgumentException(
                    "--sync-delay needs Linux and a C compiler (apt-get install gcc libc6-dev): " + output);
        }
        // JMH's jfr profiler looks for it beside the JVM.
        Files.deleteIfExists(directory.resolve("jcmd"));
        Files.createSymbolicLink(directory.resolve("jcmd"), Path.of(program).resolveSibling("jcmd"));
        return wrapper;
    }

    static int iterations(RunOptions options) {
        return options.jmh().getMeasurementIterations().orElse(ITERATIONS);
    }

    static TimeValue iterationTime(RunOptions options) {
        return options.jmh().getMeasurementTime().orElse(seconds(options.measure / iterations(options)));
    }

    /** @param files the common beginning of the names of its log, its JSON and the directory of its profiles */
    RunResult run(Trial trial, Path files) throws RunnerException {
        CommandLineOptions jmh = options.jmh(files);
        Optional<Path> jar = Optional.ofNullable(trial.column().equals(Trial.BEFORE) ? options.before : options.after)
                .map(Path::toAbsolutePath);
        ChainedOptionsBuilder fork = new OptionsBuilder()
                .parent(jmh)
                .include(Pattern.quote(trial.benchmark().getUsername()) + "$")
                .forks(1)
                .jvmArgsAppend(flags(trial, jmh, jar))
                .shouldFailOnError(true)
                .output(files + ".log")
                .result(files + ".json")
                .resultFormat(ResultFormatType.JSON);
        if (!options.jmhArguments.contains(LatencyProfiler.class.getName())) {
            fork.addProfiler(LatencyProfiler.class);
        }
        trial.parameters().forEach(fork::param);
        slowJava.ifPresent(java -> fork.jvm(java.toString()));
        setIterations(trial, jmh, fork);
        // JMH has no option for the class path of a fork: it passes on this property.
        String classes = System.getProperty(CLASS_PATH);
        jar.ifPresent(first -> System.setProperty(CLASS_PATH, first + File.pathSeparator + classes));
        try {
            return new Runner(fork.build()).runSingle();
        } finally {
            System.setProperty(CLASS_PATH, classes);
        }
    }

    /** Single shots and the minute in a small heap keep their own. */
    private void setIterations(Trial trial, CommandLineOptions jmh, ChainedOptionsBuilder fork) {
        String benchmark = trial.benchmark().getUsername();
        if (benchmark.endsWith(".restart")) {
            fork.warmupIterations(jmh.getWarmupIterations().orElse(options.restarts))
                    .measurementIterations(jmh.getMeasurementIterations().orElse(options.restarts));
        } else if (!trial.isSingleShot() && !benchmark.contains(SmallHeapBenchmark.class.getName())) {
            fork.measurementIterations(iterations(options)).measurementTime(iterationTime(options));
            if (options.settle != null) {
                fork.warmupIterations(jmh.getWarmupIterations().orElse(1))
                        .warmupTime(jmh.getWarmupTime().orElse(seconds(options.settle)));
            }
        }
    }

    private String[] flags(Trial trial, CommandLineOptions jmh, Optional<Path> jar) {
        String warmUp = options.warmUp == null ? WarmUp.LIMIT_PROPERTY : WarmUp.FIXED_PROPERTY;
        List<String> flags = new ArrayList<>(List.of("-D" + warmUp + "=" + options.warmUpOf(trial)));
        jar.ifPresent(path -> flags.add("-D" + ServerCluster.JAR_PROPERTY + "=" + path));
        jar.map(path -> path.resolveSibling("java.sh"))
                .filter(Files::exists)
                .ifPresent(path -> flags.add("-D" + ServerCluster.LAUNCHER_PROPERTY + "=" + path));
        flags.addAll(List.of(options.flags.split(" ", -1)));
        flags.addAll(ServerProfilers.forkFlags(jmh));
        return flags.stream().filter(flag -> !flag.isEmpty()).toArray(String[]::new);
    }

    private static TimeValue seconds(double seconds) {
        return TimeValue.milliseconds(Math.max(1, Math.round(seconds * 1000)));
    }
}
