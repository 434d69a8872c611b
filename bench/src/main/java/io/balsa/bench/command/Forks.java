package io.balsa.bench.command;

import io.balsa.bench.LatencyProfiler;
import io.balsa.bench.ServerProfilers;
import io.balsa.bench.Turns;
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
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.util.Utils;

/** Runs a trial as one fork of JMH, or prepares it to take turns. The user's JMH options override the preset. */
final class Forks {
    private static final String CLASS_PATH = "java.class.path";
    private static final int ITERATIONS = 4;

    private final RunOptions options;
    private final String java;

    /** By the jar of another build: what precedes this JVM's class path in its trials. */
    private final Map<Path, String> otherBuilds = new HashMap<>();

    Forks(RunOptions options) throws IOException {
        this.options = options;
        String plain = options.jmh().getJvm().orElse(Utils.getCurrentJvm());
        this.java = options.syncDelay > 0
                ? delayingSyncs(plain, options.syncDelay, options.directory).toString()
                : plain;
        for (Path jar : Arrays.asList(options.before, options.after)) {
            if (jar != null) {
                Path relinked = options.directory.resolve("relinked-" + otherBuilds.size() + ".jar");
                new MovedClasses(jar).writeRelinkedBenchmarks(relinked);
                otherBuilds.put(
                        jar.toAbsolutePath(),
                        relinked.toAbsolutePath() + File.pathSeparator + jar.toAbsolutePath() + File.pathSeparator);
            }
        }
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

    /** Turns last half a second, and come in pairs of opposite order. */
    static int iterations(RunOptions options, boolean inTurns) {
        return options.jmh()
                .getMeasurementIterations()
                .orElse(
                        inTurns && !options.jmh().getMeasurementTime().hasValue()
                                ? Math.max(ITERATIONS, 2 * options.measure.intValue())
                                : ITERATIONS);
    }

    static TimeValue iterationTime(RunOptions options, boolean inTurns) {
        return options.jmh().getMeasurementTime().orElse(seconds(options.measure / iterations(options, inTurns)));
    }

    /** @param files the common beginning of the names of its log, its JSON and the directory of its profiles */
    RunResult run(Trial trial, Path files) throws RunnerException {
        // JMH has no option for the class path of a fork: it passes on this property.
        String classes = System.setProperty(CLASS_PATH, classPath(trial));
        try {
            return new Runner(jmhOptions(trial, files, false)).runSingle();
        } finally {
            System.setProperty(CLASS_PATH, classes);
        }
    }

    /** With the flags that a fork of JMH gets in {@link #jmhOptions}. */
    ProductJvm jvm(Trial trial, Path files) {
        CommandLineOptions jmh = options.jmh();
        List<String> command = new ArrayList<>(List.of(java, "-Djmh.ignoreLock=true", "-cp", classPath(trial)));
        command.addAll(jmh.getJvmArgsPrepend().orElse(trial.jvmFlags()));
        command.addAll(jmh.getJvmArgs().orElse(ForkFlags.inherited()));
        command.addAll(List.of(flags(trial, jmh, jar(trial))));
        return new ProductJvm(command, Path.of(files + ".out"));
    }

    private Optional<Path> jar(Trial trial) {
        return Optional.ofNullable(trial.column().equals(Trial.BEFORE) ? options.before : options.after)
                .map(Path::toAbsolutePath);
    }

    String classPath(Trial trial) {
        return jar(trial).map(otherBuilds::get).orElse("") + System.getProperty(CLASS_PATH);
    }

    Options jmhOptions(Trial trial, Path files, boolean inTurns) {
        CommandLineOptions jmh = options.jmh(files);
        ChainedOptionsBuilder fork = new OptionsBuilder()
                .parent(jmh)
                .include(Pattern.quote(trial.benchmark().getUsername()) + "$")
                .forks(inTurns ? 0 : 1)
                .jvmArgsAppend(flags(trial, jmh, jar(trial)))
                .shouldFailOnError(true)
                .output(files + ".log")
                .result(files + ".json")
                .resultFormat(ResultFormatType.JSON);
        trial.parameters().forEach(fork::param);
        setIterations(trial, jmh, fork, inTurns);
        if (inTurns) {
            // The further iteration follows the long wait for the other products' warm-ups, which JMH's timeout
            // includes.
            fork.addProfiler(Turns.class)
                    .warmupIterations(1 + jmh.getWarmupIterations().orElse(1))
                    .timeout(jmh.getTimeout().orElse(TimeValue.hours(2)));
        } else {
            fork.jvm(java)
                    .jvmArgsPrepend(
                            jmh.getJvmArgsPrepend().orElse(trial.jvmFlags()).toArray(String[]::new))
                    .jvmArgs(jmh.getJvmArgs().orElse(ForkFlags.inherited()).toArray(String[]::new));
        }
        if (!options.jmhArguments.contains(LatencyProfiler.class.getName())) {
            fork.addProfiler(LatencyProfiler.class);
        }
        return fork.build();
    }

    /** Single shots and the minute in a small heap keep their own. */
    private void setIterations(Trial trial, CommandLineOptions jmh, ChainedOptionsBuilder fork, boolean inTurns) {
        String benchmark = trial.benchmark().getUsername();
        if (benchmark.endsWith(".restart")) {
            fork.warmupIterations(jmh.getWarmupIterations().orElse(options.restarts))
                    .measurementIterations(jmh.getMeasurementIterations().orElse(options.restarts));
        } else if (!trial.isSingleShot() && !benchmark.contains(SmallHeapBenchmark.class.getName())) {
            fork.measurementIterations(iterations(options, inTurns)).measurementTime(iterationTime(options, inTurns));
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
