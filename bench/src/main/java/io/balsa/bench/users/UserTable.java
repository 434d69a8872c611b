package io.balsa.bench.users;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The figures of all trials, as tables in Markdown: the median of the rounds, and their range in brackets. */
final class UserTable {
    private enum Figure {
        RATE(2, "Operations in a second", "%,.0f"),
        MEDIAN(3, "Latency in ms, p50", "%.2f"),
        TAIL(4, "Latency in ms, p99.9", "%.1f"),
        PROCESSOR(5, "Processor time of all processes for one operation, in microseconds", "%.1f");

        /** Of the word in a line of {@link UserTrial#LOAD}. */
        private final int position;

        private final String title;
        private final String format;

        Figure(int position, String title, String format) {
            this.position = position;
            this.title = title;
            this.format = format;
        }
    }

    /** By work, product, and the name of the figure: {@code RATE 256}, or {@code @second 3}. */
    private final Map<Work, Map<String, Map<String, List<Double>>>> figures = new TreeMap<>();

    /**
     * Takes what a trial has printed.
     *
     * @return its rates, for the progress of the run
     */
    String add(Work work, String product, List<String> output) {
        Map<String, List<Double>> ofProduct = figures.computeIfAbsent(work, unused -> new TreeMap<>())
                .computeIfAbsent(product, unused -> new TreeMap<>());
        StringBuilder rates = new StringBuilder();
        for (String line : output) {
            String[] words = line.split(" ", -1);
            if (words[0].equals(UserTrial.SECOND) || words[0].equals(UserTrial.NEW_LEADER)) {
                add(ofProduct, words[0] + " " + words[1], words[2]);
            } else if (words[0].equals(UserTrial.LOAD)) {
                for (Figure figure : Figure.values()) {
                    add(ofProduct, figure + " " + words[1], words[figure.position]);
                }
                rates.append(' ').append(words[2]);
            }
        }
        return rates.toString();
    }

    private static void add(Map<String, List<Double>> ofProduct, String name, String value) {
        ofProduct.computeIfAbsent(name, unused -> new ArrayList<>()).add(Double.valueOf(value));
    }

    /** @param warmUpSeconds for which each trial has told its rate, at least */
    void print(int warmUpSeconds, PrintWriter out) {
        for (Figure figure : Figure.values()) {
            List<String> columns = printHead(
                    out,
                    figure.title + ", by the number under way",
                    figure.name(),
                    UserTrial.LOADS.stream().map(UserTrial.Load::name).toList());
            figures.forEach((work, products) -> products.forEach((product, values) -> {
                printRow(out, work.label() + ", " + product, figure.format, values, columns);
                for (String other : work.yardsticksOf(product)) {
                    if (figure == Figure.RATE && products.containsKey(other)) {
                        printRow(out, product + " / " + other, "%.2f", ratios(values, products.get(other)), columns);
                    }
                }
            }));
        }
        printSeconds(out, UserTrial.SECOND, "the start of the JVM", warmUpSeconds);
        printSeconds(out, UserTrial.NEW_LEADER, "a change of the leader", UserTrial.NEW_LEADER_SECONDS);
        out.flush();
    }

    private void printSeconds(PrintWriter out, String mark, String since, int count) {
        List<String> columns = printHead(
                out,
                "Operations in each second since " + since + ", 256 under way",
                mark,
                IntStream.rangeClosed(1, count).mapToObj(String::valueOf).toList());
        figures.forEach((work, products) -> products.forEach((product, values) -> {
            if (values.containsKey(mark + " 1")) {
                printRow(out, work.label() + ", " + product, "%,.0f", values, columns);
            }
        }));
    }

    /** Returns the names of the figures in the columns. */
    private static List<String> printHead(PrintWriter out, String title, String kind, List<String> heads) {
        out.printf(
                Locale.ROOT,
                "%n%s:%n%n| | %s |%n|---|%s%n",
                title,
                String.join(" | ", heads),
                "---|".repeat(heads.size()));
        return heads.stream().map(head -> kind + " " + head).toList();
    }

    private static Map<String, List<Double>> ratios(Map<String, List<Double>> ours, Map<String, List<Double>> theirs) {
        Map<String, List<Double>> ratios = new TreeMap<>();
        ours.forEach((name, values) -> {
            List<Double> others = theirs.getOrDefault(name, List.of());
            ratios.put(
                    name,
                    IntStream.range(0, Math.min(values.size(), others.size()))
                            .mapToObj(round -> values.get(round) / others.get(round))
                            .toList());
        });
        return ratios;
    }

    private static void printRow(
            PrintWriter out, String name, String format, Map<String, List<Double>> values, List<String> columns) {
        out.printf(
                Locale.ROOT,
                "| %s | %s |%n",
                name,
                columns.stream()
                        .map(column -> cell(format, values.getOrDefault(column, List.of())))
                        .collect(Collectors.joining(" | ")));
    }

    private static String cell(String format, List<Double> rounds) {
        if (rounds.isEmpty()) {
            return "";
        }
        double[] sorted = rounds.stream().mapToDouble(value -> value).sorted().toArray();
        double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
        String text = String.format(Locale.ROOT, format, median);
        return sorted.length == 1
                ? text
                : text
                        + String.format(
                                Locale.ROOT, " (" + format + "–" + format + ")", sorted[0], sorted[sorted.length - 1]);
    }
}
