package io.balsa.bench.command;

import io.balsa.bench.report.ScriptFormats;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptions;

/** Released names and parameters of benchmarks that stand for another benchmark, or for a preset. */
final class Aliases {
    private static final Map<String, String> BENCHMARKS = Map.of(
            "OpenLoopBenchmark", "ReplicationBenchmark rate=1000,5000,20000,100000 outstanding=4096",
            "NodesBenchmark", "ReplicationBenchmark product=balsa nodes=1,3,5,7 outstanding=256",
            "PutBenchmark", "ClusterBenchmark operation=PUT backend=NATIVE,REDIS",
            "TransactionBenchmark", "ClusterBenchmark operation=PUT backend=NATIVE,ETCD keys=1,2 outstanding=256");

    private static final Map<String, String> OPTIONS = Map.of(
            "warmUpSeconds", "--jvm=-Dbalsa.bench.warmUpSeconds=",
            "settleSeconds", "--settle=",
            "measuredSeconds", "--measure=",
            "megabytes", "--megabytes=",
            "restarts", "--restarts=");

    private Aliases() {}

    /** Adds the benchmarks and parameters that the command line stands for. */
    static void resolve(CommandLineOptions jmh, ChainedOptionsBuilder options) {
        BENCHMARKS.forEach((alias, meaning) -> {
            if (includes(jmh, alias + ".*")) {
                options.include(meaning.split(" ", 2)[0]);
                setDefaults(meaning, jmh, options);
            }
        });
        if (List.copyOf(values(jmh, "product")).equals(List.of("microraft"))) {
            setDefaults("durability=MEMORY network=SAME_JVM", jmh, options);
        }
    }

    private static void setDefaults(String assignments, CommandLineOptions jmh, ChainedOptionsBuilder options) {
        Presets.assignments(assignments).forEach((name, values) -> {
            if (values(jmh, name).isEmpty()) {
                options.param(name, values.split(",", -1));
            }
        });
    }

    /** The arguments for {@link BenchCommand}, if the command line names a benchmark that stands for several trials. */
    static Optional<String[]> asPreset(CommandLineOptions jmh, List<String> words) {
        String products = String.join("|", values(jmh, "product", "balsa")).replace("balsa-group", "balsa");
        List<String> arguments = new ArrayList<>();
        if (includes(jmh, "UserBenchmark.*")) {
            arguments.add("as-users");
            arguments.add(values(jmh, "cases", "PUT:256").stream()
                    .flatMap(cases -> Stream.of(cases.split(" ", -1)))
                    .map(key -> ScriptFormats.trialOf(key, "(" + products + ")"))
                    .collect(Collectors.joining("|", "--only=^(", ")")));
        } else if (includes(jmh, "LargeStoreBenchmark.measure")
                || (includes(jmh, "LargeStoreBenchmark")
                        && (!products.equals("balsa")
                                || !values(jmh, "restarts").isEmpty()))) {
            arguments.addAll(List.of("rocksdb", "--only= MB.*: (" + products + ")"));
        } else {
            return Optional.empty();
        }
        arguments.add("--rounds=1");
        OPTIONS.forEach((name, option) -> values(jmh, name).forEach(value -> arguments.add(option + value)));
        if (values(jmh, "perProcess").contains("true") && !words.contains("gc")) {
            arguments.addAll(List.of("-prof", "gc"));
        }
        String previous = "";
        for (String word : words) {
            if (!word.equals("-p")
                    && !previous.equals("-p")
                    && !jmh.getIncludes().contains(word)) {
                arguments.add(word);
            }
            previous = word;
        }
        return Optional.of(arguments.toArray(String[]::new));
    }

    private static boolean includes(CommandLineOptions jmh, String suffix) {
        return jmh.getIncludes().stream().anyMatch(include -> include.matches(".*" + suffix));
    }

    private static Collection<String> values(CommandLineOptions jmh, String parameter, String... defaults) {
        return jmh.getParameter(parameter).orElse(List.of(defaults));
    }
}
