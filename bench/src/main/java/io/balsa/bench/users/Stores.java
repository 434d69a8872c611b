package io.balsa.bench.users;

import io.balsa.bench.report.Machine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code balsa bench rocksdb}: the same store on three Raft libraries. */
@Command(
        name = "rocksdb",
        mixinStandardHelpOptions = true,
        description = {
            "Replicates the same RocksDB store with Balsa, SOFAJRaft and Ratis.",
            "Measures durable puts, a new member, restarts and disk use, and prints their ratios in Markdown after about"
                    + " 9 minutes. Needs five times the size of the store on disk. See bench/README.md."
        })
public final class Stores implements Callable<Integer> {
    /** By default, SOFAJRaft grows the buffer for each chunk of a snapshot in steps of 1 KiB, and copies it each time. */
    private static final String LARGE_BUFFERS = "-Djraft.byte_buf.size=131072";

    @Spec
    private CommandSpec spec;

    @Option(names = "--rounds", description = "Each has two JVMs per library. Default: ${DEFAULT-VALUE}.")
    private int rounds = 3;

    @Option(
            names = "--megabytes",
            description = "The size of the large store. The small one has a tenth. Default: ${DEFAULT-VALUE}.")
    private int megabytes = 1000;

    @Option(names = "--restarts", description = "Of each store in each round. Default: ${DEFAULT-VALUE}.")
    private int restarts = 9;

    @Option(names = "--warm-up", paramLabel = "SECONDS", description = "Before the puts. Default: ${DEFAULT-VALUE}.")
    private int warmUp = 10;

    @Option(
            names = "--measure",
            paramLabel = "SECONDS",
            description = "For each number of puts in flight. Default: ${DEFAULT-VALUE}.")
    private double measure = 3;

    @Option(names = "--resume", description = "Keeps the results in the directory, and runs only the missing JVMs.")
    private boolean resume;

    @Option(
            names = "--directory",
            paramLabel = "DIRECTORY",
            defaultValue = "${sys:balsa.bench.directory:-target}/rocksdb",
            description = "For the results, and the output of each JVM. Default: ${DEFAULT-VALUE}.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        if (rounds < 1 || megabytes < 1 || restarts < 1) {
            throw new ParameterException(spec.commandLine(), "--rounds, --megabytes and --restarts must be at least 1");
        }
        PrintWriter out = spec.commandLine().getOut();
        Machine machine = new Machine();
        Figures figures = new Figures();
        if (resume && Files.exists(directory.resolve(Trials.RESULTS))) {
            figures.read(directory.resolve(Trials.RESULTS));
        }
        Trials.Timing timing = new Trials.Timing(warmUp, measure / 6, measure);
        boolean succeeded = new Trials(timing, Map.of(), List.of(), false, directory)
                .run(
                        Trials.select(
                                StoreTable.PRODUCTS, Pattern.compile(Pattern.quote(Work.REPLICATE_STORE.label()))),
                        rounds,
                        figures,
                        out);
        Trials trials = new Trials(timing, Map.of(), List.of(LARGE_BUFFERS), false, directory);
        List<String> order = new ArrayList<>(StoreTable.PRODUCTS);
        for (int round = 1; round <= rounds; round++) {
            for (String product : order) {
                succeeded &= measureLargeStore(trials, product, round, figures, out);
            }
            Collections.reverse(order);
        }
        String text = new StoreTable(figures, megabytes).text();
        Files.writeString(directory.resolve("results.md"), text);
        out.print("\n" + text + "\n");
        machine.facts(directory).forEach((name, fact) -> out.println(name + ": " + fact));
        machine.warnings().forEach(out::println);
        out.flush();
        return succeeded ? 0 : 1;
    }

    private boolean measureLargeStore(Trials trials, String product, int round, Figures figures, PrintWriter out)
            throws IOException {
        if (figures.of(product, LargeStoreBenchmark.KEY, LargeStoreBenchmark.NEW_MEMBER)
                .byRound()
                .containsKey(round)) {
            return true;
        }
        String name = "large store: " + product;
        out.printf(Locale.ROOT, "%d/%d %s%n", round, rounds, name);
        out.flush();
        boolean succeeded = trials.fork(
                new OptionsBuilder()
                        .include(Pattern.quote(LargeStoreBenchmark.class.getName()))
                        .param("megabytes", String.valueOf(megabytes))
                        .param("restarts", String.valueOf(restarts)),
                name,
                product,
                round,
                figures,
                out);
        figures.write(directory.resolve(Trials.RESULTS));
        return succeeded;
    }
}
