package io.balsa.bench.command;

import io.balsa.bench.ScratchDirectory;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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

/** Runs the trials of a preset in rounds. It rewrites all results after each fork, so an interrupted run keeps what it has. */
final class Harness {
    private final String section;
    private final RunOptions options;
    private final PrintWriter out;
    private final List<Trial> trials;
    private final Figures figures = new Figures();
    private final Map<String, String> facts = new LinkedHashMap<>();
    private final List<RunResult> results = new ArrayList<>();
    private final Report report;

    private record Turn(Trial trial, int round) {}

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
            report.sectionIn(page);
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
        }
        List<Turn> open = turns().stream().filter(turn -> !isMeasured(turn)).toList();
        out.printf(Locale.ROOT, "%d trials, about %d minutes; each product in turn%n", open.size(), minutes(open));
        if (options.list) {
            trials.forEach(trial -> out.println(trial.name()));
            return 0;
        }
        out.println("results so far: " + Files.createDirectories(options.directory));
        boolean succeeded = open.isEmpty() || measure(open, command);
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
        return succeeded ? 0 : 1;
    }

    /** Every second round runs backwards, so a machine that gets slower or faster favours no product. */
    private List<Turn> turns() {
        List<Trial> order = new ArrayList<>(trials);
        List<Turn> turns = new ArrayList<>();
        int rounds = trials.stream().mapToInt(options::roundsOf).max().orElseThrow();
        for (int round = 1; round <= rounds; round++) {
            for (Trial trial : order) {
                if (round <= options.roundsOf(trial)) {
                    turns.add(new Turn(trial, round));
                }
            }
            Collections.reverse(order);
        }
        return turns;
    }

    private Figures.Cell cellOf(Turn turn) {
        return figures.cell(turn.trial().row(), turn.trial().column());
    }

    private boolean isMeasured(Turn turn) {
        return figures.has(turn.trial().row(), turn.trial().column(), turn.round());
    }

    private Path filesOf(Turn turn) {
        return options.directory.resolve(turn.trial().name().replaceAll("[^A-Za-z0-9-]+", "-") + "-" + turn.round());
    }

    /** An estimate: a start and stop take 5.5 s, and the mean warm-up five sixths of its limit. */
    private long minutes(List<Turn> turns) {
        double measured =
                Forks.iterations(options) * Forks.iterationTime(options).convertTo(TimeUnit.MILLISECONDS) / 1e3;
        double seconds = turns.stream()
                .map(Turn::trial)
                .filter(trial -> !trial.isMissing())
                .mapToDouble(trial -> 5.5 + measured + (trial.isLoad() ? expectedWarmUp(trial) : 6))
                .sum();
        return (long) Math.ceil(seconds / 60);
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

    private boolean measure(List<Turn> open, String command) throws IOException {
        Machine machine = new Machine();
        Forks forks = new Forks(options);
        facts.put(
                "Run",
                String.format(
                        Locale.ROOT,
                        "`%s` on %s. Forks per trial: %s. Warm-up under load: %s s%s. Iterations: %d of %s.",
                        command,
                        LocalDate.now(ZoneId.systemDefault()),
                        valuesOf(options::roundsOf),
                        (options.warmUp == null ? "up to " : "") + valuesOf(options::warmUpOf),
                        trials.stream().anyMatch(trial -> trial.isLoad() && trial.warmsUpTwice())
                                ? ", and up to half as long again at a low or fixed load"
                                : "",
                        Forks.iterations(options),
                        Forks.iterationTime(options)));
        boolean succeeded = true;
        for (int i = 0; i < open.size(); i++) {
            Turn turn = open.get(i);
            out.printf(
                    Locale.ROOT,
                    "%3d/%d  %3d min left  %s%n",
                    i + 1,
                    open.size(),
                    minutes(open.subList(i, open.size())),
                    turn.trial().name());
            succeeded &= measure(turn, forks);
            facts.put("Machine", machine.describe(ScratchDirectory.parent()));
            if (!turn.trial().column().equals(Trial.BEFORE)) {
                turn.trial().describe(facts);
            }
            save();
        }
        return succeeded;
    }

    private boolean measure(Turn turn, Forks forks) {
        Figures.Cell cell = cellOf(turn);
        cell.clear(turn.round());
        if (turn.trial().isMissing()) {
            cell.put(Figures.MISSING, turn.round(), 1, "");
            out.println("        "
                    + turn.trial().backend().flatMap(Backend::reasonIfMissing).orElseThrow());
            return true;
        }
        try {
            RunResult result = forks.run(turn.trial(), filesOf(turn));
            results.add(result);
            cell.add(turn.round(), result);
            out.println("        " + Tables.progress(cell));
            return true;
        } catch (RunnerException e) {
            cell.put(Figures.FAILED, turn.round(), 1, "");
            out.println("        failed: " + causeOf(e) + ", see " + filesOf(turn) + ".log");
            return false;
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
        for (Turn turn : turns()) {
            if (isMeasured(turn)) {
                String array =
                        Files.readString(Path.of(filesOf(turn) + ".json")).strip();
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
