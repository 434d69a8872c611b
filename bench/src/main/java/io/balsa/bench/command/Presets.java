package io.balsa.bench.command;

import io.balsa.bench.report.Figures;
import io.balsa.bench.report.Report;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Reads the trials of a preset from {@code presets.txt}, which describes its own format. */
final class Presets {
    private static final List<String> COLUMN_PARAMETERS = List.of("backend", "product");

    private final Set<BenchmarkListEntry> benchmarks = benchmarks();
    private final Function<String, Collection<String>> overrides;

    /** @param overrides the user's values for a parameter, or none. Those of a column's parameter select columns */
    Presets(Function<String, Collection<String>> overrides) {
        this.overrides = overrides;
    }

    static Set<BenchmarkListEntry> benchmarks() {
        PrintStream silent = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        return BenchmarkList.defaultList()
                .getAll(OutputFormatFactory.createFormatInstance(silent, VerboseMode.SILENT), List.of());
    }

    /** The lines of each preset. */
    static Map<String, List<String>> lines() throws IOException {
        Map<String, List<String>> lines = new LinkedHashMap<>();
        List<String> current = List.of();
        for (String line : Report.resource(Presets.class, "presets.txt").lines().toList()) {
            if (line.startsWith("[")) {
                current = List.of(line.substring(1, line.length() - 1).split(" ", -1));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                current.forEach(preset ->
                        lines.computeIfAbsent(preset, none -> new ArrayList<>()).add(line));
            }
        }
        return lines;
    }

    List<Trial> trials(String... presets) throws IOException {
        Map<String, List<String>> lines = lines();
        List<Trial> trials = new ArrayList<>();
        for (String preset : presets) {
            if (!lines.containsKey(preset)) {
                throw new IllegalArgumentException("no preset is called '" + preset + "'; there are " + lines.keySet());
            }
            lines.get(preset).forEach(line -> trials.addAll(expand(line.split(" *\\| *", -1))));
        }
        return trials;
    }

    private List<Trial> expand(String[] fields) {
        BenchmarkListEntry benchmark = benchmarks.stream()
                .filter(each -> each.getUsername().endsWith("." + head(fields[1])))
                .findFirst()
                .orElseThrow();
        Map<String, String> defaults = new TreeMap<>();
        benchmark.getParams().orElse(Map.of()).forEach((name, values) -> defaults.put(name, values[0]));
        defaults.putAll(inParentheses(fields[1]));
        Map<String, String> varied = assignments(fields[2]);
        boolean hasColumns = fields.length > 3;
        int rounds = fields.length > 4 ? Integer.parseInt(fields[4]) : 1;
        Set<String> shown = new LinkedHashSet<>(hasColumns ? Set.of() : varied.keySet());
        for (String name : defaults.keySet()) {
            if (!COLUMN_PARAMETERS.contains(name) && !overrides.apply(name).isEmpty()) {
                varied.put(name, String.join(",", overrides.apply(name)));
                shown.add(name);
            }
        }
        List<Trial> trials = new ArrayList<>();
        for (Map<String, String> values : combinations(defaults, varied)) {
            String template = template(fields[0], shown, values);
            if (hasColumns) {
                for (String column : fields[3].split(", ", -1)) {
                    trials.add(new Trial(template, head(column), benchmark, withColumn(values, column), rounds));
                }
            } else {
                trials.add(new Trial(template, columnOf(values), benchmark, values, rounds));
            }
        }
        return trials.stream().filter(this::isSelected).toList();
    }

    private boolean isSelected(Trial trial) {
        return COLUMN_PARAMETERS.stream()
                .allMatch(name -> overrides.apply(name).isEmpty()
                        || !trial.parameters().containsKey(name)
                        || overrides.apply(name).contains(trial.parameters().get(name)));
    }

    private static String template(String name, Set<String> shown, Map<String, String> values) {
        return Pattern.compile("\\{(\\w+)}").matcher(name).replaceAll(parameter -> values.get(parameter.group(1)))
                + shown.stream()
                        .filter(parameter -> !name.contains("{" + parameter + "}"))
                        .map(parameter -> ", " + parameter + "=" + values.get(parameter))
                        .collect(Collectors.joining());
    }

    private static String columnOf(Map<String, String> values) {
        return values.getOrDefault("backend", values.getOrDefault("product", Figures.BALSA))
                .toLowerCase(Locale.ROOT)
                .replaceFirst("native|balsa-group", Figures.BALSA);
    }

    private static Map<String, String> withColumn(Map<String, String> values, String column) {
        Map<String, String> parameters = new TreeMap<>(values);
        parameters.replace("product", head(column));
        parameters.replace(
                "backend",
                head(column).replace(Figures.BALSA, "native").replace(' ', '_').toUpperCase(Locale.ROOT));
        parameters.putAll(inParentheses(column));
        return parameters;
    }

    /** The last parameter changes first, so what it compares is measured side by side. */
    private static List<Map<String, String>> combinations(Map<String, String> defaults, Map<String, String> varied) {
        List<Map<String, String>> all = List.of(defaults);
        for (Map.Entry<String, String> parameter : varied.entrySet()) {
            List<Map<String, String>> wider = new ArrayList<>();
            for (Map<String, String> others : all) {
                for (String value : parameter.getValue().split(",", -1)) {
                    Map<String, String> one = new TreeMap<>(others);
                    one.put(parameter.getKey(), value);
                    wider.add(one);
                }
            }
            all = wider;
        }
        return all;
    }

    private static String head(String text) {
        return text.replaceFirst("\\(.*", "");
    }

    private static Map<String, String> inParentheses(String text) {
        return assignments(text.substring(head(text).length()));
    }

    /** Reads {@code name=value name=value}. */
    static Map<String, String> assignments(String text) {
        Map<String, String> values = new LinkedHashMap<>();
        Pattern.compile("(\\w+)=([^ )]+)")
                .matcher(text)
                .results()
                .forEach(each -> values.put(each.group(1), each.group(2)));
        return values;
    }
}
