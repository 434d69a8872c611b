package io.balsa.bench.users;

import io.balsa.bench.Products;
import io.balsa.bench.report.Machine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code balsa bench as-users}: Balsa by its public API, from the start of each JVM on, beside other products. */
@Command(
        name = "as-users",
        mixinStandardHelpOptions = true,
        description = {
            "Measures what an application gets of Balsa and of other products, from the start of its JVM on.",
            "Each JVM measures its warm-up second by second, and then each case. The products take turns. Prints tables in"
                    + " Markdown after about 30 minutes. See bench/README.md."
        })
public final class AsUsers implements Callable<Integer> {
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("d MMMM yyyy", Locale.ENGLISH);

    @Spec
    private CommandSpec spec;

    @Option(names = "--rounds", description = "JVMs for each product. Default: ${DEFAULT-VALUE}.")
    private int rounds = 5;

    @Option(
            names = "--only",
            paramLabel = "PATTERN",
            description =
                    "Only the cases in whose names this regular expression is found, such as 'put: (balsa|redis)' or"
                            + " 'balsa, 256 in flight'.")
    private Optional<Pattern> only = Optional.empty();

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "For embedded groups and other products' servers. Balsa's servers get 3 times as long, with TLS"
                            + " 1.5 times. Default: ${DEFAULT-VALUE}.")
    private int warmUp = 10;

    @Option(
            names = "--settle",
            paramLabel = "SECONDS",
            description = "From the start of a case until it is measured. Default: ${DEFAULT-VALUE}.")
    private double settle = 0.5;

    @Option(names = "--measure", paramLabel = "SECONDS", description = "For each case. Default: ${DEFAULT-VALUE}.")
    private double measure = 3;

    @Option(
            names = "--before",
            paramLabel = "JAR",
            description =
                    "An earlier balsa.jar, which is measured too. Its servers get their JVM options from the file java.sh"
                            + " beside it, as in the directory lib of an installation, or else the present ones.")
    private Optional<Path> before = Optional.empty();

    @Option(
            names = "--jvm",
            paramLabel = "FLAGS",
            description = "Flags for the JVM of each trial, with spaces between them.")
    private String flags = "";

    @Option(
            names = "--page",
            paramLabel = "FILE",
            description = "Replaces the results in this page, such as docs/performance.md, and its chart.")
    private Optional<Path> page = Optional.empty();

    @Option(names = "--resume", description = "Keeps the results in the directory, and runs only the missing JVMs.")
    private boolean resume;

    @Option(
            names = "--directory",
            paramLabel = "DIRECTORY",
            defaultValue = "${sys:balsa.bench.directory:-target}/as-users",
            description = "For the results, and the output of each JVM. Default: ${DEFAULT-VALUE}.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        if (page.isPresent() && !new Page(page.get()).hasSection()) {
            throw new ParameterException(
                    spec.commandLine(), page.get() + " must have the lines " + Page.BEGIN + " and " + Page.END);
        }
        Map<String, Path> jars = before.map(jar -> Map.of(Work.BEFORE, jar)).orElse(Map.of());
        List<String> products = new ArrayList<>(Work.USUAL);
        products.addAll(only.isPresent() ? Work.OPTIONAL : List.of());
        products.removeIf(product -> product.equals(Work.BEFORE) && before.isEmpty());
        Pattern wanted = only.orElse(Pattern.compile(""));
        List<Trials.Trial> trials = Trials.select(products, wanted).stream()
                .filter(trial -> only.isPresent() || !trial.setup().isOptional())
                .toList();
        Compare.check(spec, jars, trials, wanted);
        List<String> measured =
                trials.stream().map(Trials.Trial::product).distinct().toList();
        for (String product : measured) {
            Optional<String> missing = Deployment.backendOf(product).reasonIfMissing();
            if (missing.isPresent()) {
                throw new ParameterException(spec.commandLine(), missing.get() + "; or omit it with --only");
            }
        }

        Machine machine = new Machine();
        Figures figures = new Figures();
        if (resume && Files.exists(directory.resolve(Trials.RESULTS))) {
            figures.read(directory.resolve(Trials.RESULTS));
        }
        List<String> jvmFlags =
                flags.isBlank() ? List.of() : List.of(flags.strip().split(" +", -1));
        boolean succeeded = new Trials(new Trials.Timing(warmUp, settle, measure), jars, jvmFlags, false, directory)
                .run(trials, rounds, figures, out);

        String circumstances = circumstances(machine, measured);
        String text = circumstances + new Tables(figures, products).overview();
        Files.writeString(directory.resolve("results.md"), text);
        Files.writeString(directory.resolve("chart.svg"), RateChart.draw(figures, products));
        out.print("\n" + text);
        if (page.isPresent()) {
            // The page describes one version.
            products.remove(Work.BEFORE);
            new Page(page.get())
                    .replace(
                            circumstances, RateChart.draw(figures, products), new Tables(figures, products).overview());
        }
        machine.warnings().forEach(out::println);
        out.flush();
        return succeeded ? 0 : 1;
    }

    private String circumstances(Machine machine, List<String> products) throws IOException {
        Map<String, String> facts = machine.facts(directory);
        List<String> versions = new ArrayList<>(List.of("JDK " + System.getProperty("java.version")));
        for (String product : List.of(Work.REDIS, Work.ETCD)) {
            if (products.contains(product)) {
                versions.add(Tables.nameOf(product) + " "
                        + Deployment.backendOf(product).version());
            }
        }
        if (products.contains(Work.JGROUPS)) {
            versions.add(Work.JGROUPS + " " + Products.named(Work.JGROUPS).version());
        }
        return String.format(
                Locale.ROOT,
                """
                Measured with JMH on %s. Each figure is the median of %d JVMs, with their range in parentheses.

                - **Hardware:** %s, %s cores, %s, %s, %s. CPU time taken by other guests of the host: %s.
                - **Versions:** Balsa at commit %s; %s.
                - **Warm-up:** %d s of puts for Balsa's servers, %d s for other servers, and a fifth of that each for locks and reads.
                  With TLS it is %d s, and for embedded groups %d s. Each ends with a further fifth at a low load.
                - **Cases:** they follow in the same JVM. Each settles for %.1f s, and is measured for %.1f s.

                """,
                DATE.format(LocalDate.now(ZoneId.systemDefault())),
                rounds,
                facts.get("processor"),
                facts.get("cores"),
                facts.get("memory"),
                facts.get("operating system"),
                facts.get("file system of the data").replaceFirst(" .*", ""),
                facts.get("taken by other machines on the host"),
                facts.get("commit").replaceFirst("^([0-9a-f]{8})[0-9a-f]+", "$1"),
                String.join("; ", versions),
                warmUpOf(Work.Setup.SERVERS),
                warmUp,
                warmUpOf(Work.Setup.SECURED_SERVERS),
                warmUpOf(Work.Setup.GROUP_ON_DISK),
                settle,
                measure);
    }

    private int warmUpOf(Work.Setup setup) {
        return new Trials.Timing(warmUp, settle, measure).warmUpOf(new Trials.Trial(setup, Work.BALSA, List.of()));
    }
}
