package io.balsa.bench.command;

import io.balsa.bench.ScratchDirectory;
import io.balsa.bench.Turns;
import io.balsa.bench.lock.Backend;
import io.balsa.bench.report.Figures;
import io.balsa.bench.report.Machine;
import io.balsa.bench.report.Report;
import io.balsa.bench.report.Tables;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatFactory;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.CommandLineOptions;

/** Runs the trials of a preset in rounds. It rewrites all results after each row, so an interrupted run keeps what it has. */
final class Harness {
    private final String section;
    private final RunOptions options;
    private final PrintWriter out;
    private final List<Trial> trials;
    private final Figures figures = new Figures();
    private final Map<String, String> facts = new LinkedHashMap<>();
    private final Map<String, String> factsBeforeResume = new HashMap<>();
    private final List<RunResult> results = new ArrayList<>();
    private final Report report;

    /** The running JVMs, by {@link Trial#setup}. */
    private final Map<Object, ProductJvm> jvms = new HashMap<>();

    private boolean hasFailed;

    /** The trials of a row that take turns, or one that runs alone. */
    private record Heat(List<Trial> trials, int round) {
        boolean inTurns() {
            return trials.size() > 1;
        }
    }

    /** @throws IllegalArgumentException if the options select nothing, or name a file that can't be used */
    Harness(String preset, List<Trial> offered, RunOptions options, PrintWriter out) throws IOException {
        this.section = section(preset, options);
        this.options = options;
        this.out = out;
        this.trials = select(offered);
        this.report = new Report(section, figures, facts);
        for (Path jar : Arrays.asList(options.before, options.after)) {
            if (jar != null && !Files.isRegularFile(jar)) {
                throw new IllegalArgumentException("there is no jar at " + jar);
            }
        }
        for (Path page : options.pages) {
            report.check(page);
        }
        if (!options.jmh().getIncludes().isEmpty()) {
            throw new IllegalArgumentException(
                    "unexpected " + options.jmh().getIncludes() + "; select trials with --only");
        }
        if (options.jmh().getOutput().hasValue()) {
            throw new IllegalArgumentException(
                    "-o needs the name of a benchmark; a preset writes a log per fork into --directory");
        }
    }

    /** Names the results in a page. */
    static String section(String preset, RunOptions options) {
        return preset + (options.syncDelay > 0 ? "-slow-sync" : "");
    }

    static Path factsFile(Path directory, String section) {
        return directory.resolve(section + ".facts");
    }

    private List<Trial> select(List<Trial> offered) {
        Map<String, Trial> byName = new LinkedHashMap<>();
        for (Trial trial : offered) {
            if (options.before != null && trial.column().equals(Figures.BALSA)) {
                byName.put(trial.inColumn(Trial.BEFORE).name(), trial.inColumn(Trial.BEFORE));
            }
            byName.put(trial.name(), trial);
        }
        Pattern only = options.pattern();
        List<Pattern> excluded =
                options.jmh().getExcludes().stream().map(Pattern::compile).toList();
        List<Trial> selected = byName.values().stream()
                .filter(trial -> trial.matches(only))
                .filter(trial -> excluded.stream()
                        .noneMatch(each ->
                                each.matcher(trial.benchmark().getUsername()).find()))
                .toList();
        if (selected.isEmpty()) {
            throw new IllegalArgumentException(
                    "nothing to measure is called '" + only + "'; there is\n  " + String.join("\n  ", byName.keySet()));
        }
        return selected;
    }

    /** Returns the exit code. */
    int run(String command) throws IOException {
        if (options.resume && Files.exists(factsFile(options.directory, section))) {
            figures.read(options.directory.resolve(Report.TSV));
            Files.readAllLines(factsFile(options.directory, section))
                    .forEach(line -> facts.put(line.split("\t", 2)[0], line.split("\t", 2)[1]));
            factsBeforeResume.putAll(facts);
        }
        List<Heat> open = heats().stream()
                .filter(heat -> !heat.trials().stream().allMatch(trial -> isMeasured(trial, heat.round())))
                .toList();
        int count = open.stream().mapToInt(heat -> heat.trials().size()).sum();
        out.printf(Locale.ROOT, "%d trials, about %d minutes; each product in turn%n", count, minutes(open, 0));
        if (options.list) {
            trials.forEach(trial -> out.println(trial.name()));
            return 0;
        }
        out.println("results so far: " + Files.createDirectories(options.directory));
        trials.forEach(this::cellOf);
        try {
            measure(open, command);
        } finally {
            closeJvmsExcept(List.of());
        }
        save();
        for (Path page : options.pages) {
            report.publish(page);
        }
        CommandLineOptions jmh = options.jmh();
        if (jmh.getResult().hasValue() || jmh.getResultFormat().hasValue()) {
            ResultFormatType format = jmh.getResultFormat().orElse(ResultFormatType.CSV);
            ResultFormatFactory.getInstance(
                            format,
                            jmh.getResult().orElse("jmh-result." + format.name().toLowerCase(Locale.ROOT)))
                    .writeOut(results);
        }
        out.println("\n" + report.text(!jmh.getProfilers().isEmpty()));
        out.println("all figures: " + options.directory.resolve("results.json"));
        out.println("report: " + options.directory.resolve("report.html"));
        return hasFailed ? 1 : 0;
    }

    /** In every second round the products of a row start in reverse order, so that none is favoured. */
    private List<Heat> heats() {
        boolean allowsTurns = options.allowsTurns();
        List<Heat> heats = new ArrayList<>();
        int rounds = trials.stream().mapToInt(options::roundsOf).max().orElseThrow();
        for (int round = 1; round <= rounds; round++) {
            Map<String, Heat> byName = new LinkedHashMap<>();
            for (Trial trial : inOrder(round)) {
                String name = allowsTurns && trial.canPause() ? trial.row() : trial.name();
                byName.putIfAbsent(name, new Heat(new ArrayList<>(), round));
                byName.get(name).trials().add(trial);
            }
            heats.addAll(byName.values());
        }
        return heats;
    }

    /** Missing products come first, where they do not separate two rows that share JVMs. */
    private List<Trial> inOrder(int round) {
        List<String> rows = trials.stream().map(Trial::row).toList();
        List<Trial> order = new ArrayList<>(trials);
        order.removeIf(trial -> round > options.roundsOf(trial));
        if (round % 2 == 0) {
            Collections.reverse(order);
        }
        order.sort(Comparator.comparing(trial -> trial.isMissing() ? -1 : rows.indexOf(trial.row())));
        return order;
    }

    private Figures.Cell cellOf(Trial trial) {
        return figures.cell(trial.row(), trial.column());
    }

    private boolean isMeasured(Trial trial, int round) {
        return figures.has(trial.row(), trial.column(), round);
    }

    private Path filesOf(Trial trial, int round) {
        return options.directory.resolve(trial.name().replaceAll("[^A-Za-z0-9-]+", "-") + "-" + round);
    }

    /** An estimate: a start and stop take 5.5 s, and the mean warm-up five sixths of its limit, or a third of that in a warm JVM. */
    private long minutes(List<Heat> heats, int from) {
        double measured = Forks.iterations(options, false)
                * Forks.iterationTime(options, false).convertTo(TimeUnit.MILLISECONDS)
                / 1e3;
        double seconds = 0;
        for (int i = from; i < heats.size(); i++) {
            for (Trial trial : heats.get(i).trials()) {
                boolean isShort = options.warmUp == null && inherited(heats, i).contains(trial.setup());
                double warmUp = trial.isLoad() ? expectedWarmUp(trial) / (isShort ? 3 : 1) : 6;
                // A series of failovers warms up about five JVMs.
                double restarts = trial.isFailover() ? 5 * options.warmUpOf(trial) : 0;
                double smallPuts = trial.parameters().containsKey("neighbors") ? options.warmUpOf(trial) : 0;
                seconds += trial.isMissing() ? 0 : 5.5 + measured + warmUp + restarts + smallPuts;
            }
        }
        return (long) Math.ceil(seconds / 60);
    }

    /** The setups whose JVMs a heat takes over. Rounds share none, so that they are independent. */
    private static List<List<Object>> inherited(List<Heat> heats, int index) {
        Heat heat = heats.get(index);
        Heat last = heats.get(Math.max(0, index - 1));
        return heat.trials().stream()
                .map(Trial::setup)
                .filter(setup -> index > 0 && heat.inTurns() && last.inTurns() && heat.round() == last.round())
                .filter(last.trials().stream().map(Trial::setup).toList()::contains)
                .toList();
    }

    private double expectedWarmUp(Trial trial) {
        double first = options.warmUp == null ? Math.min(options.maxWarmUp, 60) * 5 / 6.0 : options.warmUpOf(trial);
        return trial.warmsUpTwice() ? 1.5 * first : first;
    }

    /** Such as {@code 1 or 3}. */
    private String valuesOf(ToIntFunction<Trial> setting) {
        return trials.stream()
                .mapToInt(setting)
                .distinct()
                .sorted()
                .mapToObj(String::valueOf)
                .collect(Collectors.joining(" or "));
    }

    private int failoversOf(Trial trial) {
        return options.jmh()
                .getMeasurementIterations()
                .orElse(trial.benchmark().getMeasurementIterations().get());
    }

    private void measure(List<Heat> open, String command) throws IOException {
        if (open.isEmpty()) {
            return;
        }
        boolean inTurns = heats().stream().anyMatch(Heat::inTurns);
        Machine machine = new Machine();
        Forks forks = new Forks(options);
        describe(
                "Run",
                String.format(
                        Locale.ROOT,
                        "`%s` on %s. Rounds: %s. Warm-up under load: %s s%s. Iterations: %s, %s.",
                        command,
                        LocalDate.now(ZoneId.systemDefault()),
                        valuesOf(options::roundsOf),
                        (options.warmUp == null ? "up to " : "") + valuesOf(options::warmUpOf),
                        trials.stream().anyMatch(trial -> trial.isLoad() && trial.warmsUpTwice())
                                ? ", and up to half as long again at a low or fixed load"
                                : "",
                        trials.stream().allMatch(Trial::isFailover)
                                ? valuesOf(this::failoversOf) + " failovers"
                                : Forks.iterations(options, inTurns) + " of " + Forks.iterationTime(options, inTurns),
                        inTurns ? "in turns with the other products of a row" : "each trial alone"));
        for (int i = 0; i < open.size(); i++) {
            Heat heat = open.get(i);
            String row = heat.trials().get(0).row();
            out.printf(Locale.ROOT, "%3d/%d  %3d min left  %s%n", i + 1, open.size(), minutes(open, i), row);
            closeJvmsExcept(inherited(open, i));
            heat.trials().forEach(trial -> cellOf(trial).clear(heat.round()));
            // Reversing the order cancels a steady drift.
            List<Trial> running = new ArrayList<>(heat.trials());
            running.removeIf(trial -> advance(trial, heat, forks, true));
            while (!running.isEmpty()) {
                running.removeIf(trial -> advance(trial, heat, forks, false));
                Collections.reverse(running);
            }
            describe("Machine", machine.describe(ScratchDirectory.parent()));
            for (Trial trial : heat.trials()) {
                if (!trial.column().equals(Trial.BEFORE)) {
                    trial.describe(facts);
                }
            }
            save();
        }
    }

    /** A resumed run keeps earlier figures, and so it keeps their options, commit and warnings. */
    private void describe(String fact, String now) {
        String earlier = factsBeforeResume.getOrDefault(fact, now);
        facts.put(fact, earlier.endsWith(now) ? earlier : earlier + " Resumed: " + now);
    }

    private void closeJvmsExcept(List<?> setups) {
        List.copyOf(jvms.keySet()).stream()
                .filter(setup -> !setups.contains(setup))
                .forEach(setup -> jvms.remove(setup).close());
    }

    /** Runs the next turn of a trial, or all of one that runs alone. Returns whether the trial is over. */
    private boolean advance(Trial trial, Heat heat, Forks forks, boolean isFirst) {
        Figures.Cell cell = cellOf(trial);
        Path files = filesOf(trial, heat.round());
        String label = "        " + trial.column() + ": ";
        if (trial.isMissing()) {
            cell.put(Figures.MISSING, heat.round(), 1, "");
            out.println(
                    label + trial.backend().flatMap(Backend::reasonIfMissing).orElseThrow());
            return true;
        }
        try {
            Optional<RunResult> result = heat.inTurns()
                    ? jvms.computeIfAbsent(trial.setup(), none -> forks.jvm(trial, files))
                            .turn(isFirst ? forks.jmhOptions(trial, files, true) : Turns.YOUR_TURN)
                    : Optional.of(forks.run(trial, files));
            if (result.isPresent()) {
                results.add(result.get());
                cell.add(heat.round(), result.get());
                out.println(label + Tables.progress(cell));
            }
            return result.isPresent();
        } catch (RunnerException e) {
            Optional.ofNullable(jvms.remove(trial.setup())).ifPresent(ProductJvm::close);
            cell.put(Figures.FAILED, heat.round(), 1, "");
            out.println(label + "failed: " + causeOf(e) + ", see " + files + ".log");
            hasFailed = true;
            return true;
        }
    }

    /** JMH's own message is always the same; the benchmark's exception is suppressed in its cause. */
    private static String causeOf(RunnerException failure) {
        Throwable[] causes =
                Objects.requireNonNullElse(failure.getCause(), failure).getSuppressed();
        return causes.length == 0 ? failure.getMessage() : causes[0].toString();
    }

    private void save() throws IOException {
        StringJoiner json = new StringJoiner(",", "[", "]\n");
        for (Heat heat : heats()) {
            for (Trial trial : heat.trials().stream()
                    .filter(each -> isMeasured(each, heat.round()))
                    .toList()) {
                String array = Files.readString(Path.of(filesOf(trial, heat.round()) + ".json"))
                        .strip();
                json.add(array.substring(1, array.length() - 1));
            }
        }
        Report.replace(options.directory.resolve("results.json"), json.toString());
        report.write(options.directory);
        Report.replace(
                factsFile(options.directory, section),
                facts.entrySet().stream()
                        .map(fact -> fact.getKey() + "\t" + fact.getValue() + "\n")
                        .collect(Collectors.joining()));
    }
}
