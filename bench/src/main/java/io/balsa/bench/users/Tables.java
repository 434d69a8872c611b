package io.balsa.bench.users;

import io.balsa.bench.users.Figures.Series;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The figures of some products as Markdown tables. Rows and columns without a figure are left out. */
record Tables(Figures figures, List<String> products) {
    private static final List<Integer> SECONDS = List.of(1, 2, 3, 5, 10, 15, 20, 30);

    /** @param key of a case, or of the first seconds */
    private record Row(String label, String key) {}

    /** The works in the order in which they are shown. */
    static List<Work> works() {
        return Stream.of(Work.values())
                .sorted(Comparator.comparing((Work work) -> work != Work.PUT).thenComparing(work -> work != Work.LOCK))
                .toList();
    }

    static String nameOf(String product) {
        return switch (product) {
            case Work.BALSA -> "Balsa";
            case Work.REDIS -> "Redis";
            default -> product;
        };
    }

    /** Rates, the first seconds, latency and CPU time. */
    String overview() {
        return section("Throughput", "Operations per second.", both(UserBenchmark.RATE, true) + scaling() + handovers())
                + section(
                        "The first seconds",
                        "Operations in each second after the load begins, with 256 in flight.",
                        firstSeconds())
                + section("Latency", "p99.9 in ms.", both(UserBenchmark.P999, false))
                + section(
                        "CPU time",
                        "µs per operation, in all processes together, including the client.",
                        both(UserBenchmark.CPU, true))
                + section(
                        "CPU time of the leader",
                        "µs per operation in the busiest server.",
                        compare(
                                List.of(rowOf(new Case(Work.SESSIONS, 64)), rowOf(new Case(Work.PUT, 256))),
                                UserBenchmark.SERVER_CPU,
                                true));
    }

    /** What each process uses for an operation. */
    String processes() {
        List<List<String>> lines = new ArrayList<>();
        for (Row row : Stream.concat(rows(false).stream(), rows(true).stream()).toList()) {
            for (String process : UserBenchmark.PROCESSES) {
                for (String product : products) {
                    lines.add(line(
                            row.label() + ": " + process + ", " + nameOf(product),
                            ProcessMeter.FIGURES.stream()
                                    .map(figure -> figures.of(product, row.key(), process + " " + figure)
                                            .medianText())));
                }
            }
        }
        return section(
                "Each process",
                "Per operation. JIT and GC are parts of the CPU time. `system calls` are all of them, as `perf stat` counts"
                        + " them; the column is missing if that is not installed or not permitted. `read and write calls` are"
                        + " those in `/proc/PID/io`, without fsync, epoll, futex, send and recv.",
                table(ProcessMeter.FIGURES, lines));
    }

    private static String section(String title, String text, String tables) {
        return tables.isEmpty() ? "" : "### " + title + "\n\n" + text + "\n\n" + tables;
    }

    private String both(String figure, boolean withRatios) {
        return compare(rows(false), figure, withRatios) + compare(rows(true), figure, withRatios);
    }

    private static List<Row> rows(boolean embedded) {
        List<Row> rows = new ArrayList<>();
        for (Work work : works()) {
            if (work.setup().isGroup() == embedded) {
                work.casesOf(Work.BALSA).forEach(what -> rows.add(rowOf(what)));
                rows.add(new Row(
                        new Case(work, Work.USUAL_IN_FLIGHT).label() + ", first " + UserBenchmark.FIRST_SECONDS + " s",
                        Case.startOf(work)));
            }
        }
        return rows;
    }

    private static Row rowOf(Case what) {
        return new Row(what.label(), what.key());
    }

    private String compare(List<Row> rows, String figure, boolean withRatios) {
        Map<String, Function<String, String>> columns = new LinkedHashMap<>();
        for (String product : products) {
            columns.put(nameOf(product), key -> cell(product, key, figure));
        }
        for (String product : withRatios ? products : List.<String>of()) {
            for (String yardstick : yardsticksOf(product)) {
                if (products.contains(yardstick)) {
                    columns.put(nameOf(product) + " / " + nameOf(yardstick), key -> figures.of(product, key, figure)
                            .dividedBy(figures.of(yardstick, key, figure))
                            .text());
                }
            }
        }
        return table(
                List.copyOf(columns.keySet()),
                rows.stream()
                        .map(row -> line(row.label(), columns.values().stream().map(cell -> cell.apply(row.key()))))
                        .toList());
    }

    private String cell(String product, String key, String figure) {
        String text = figures.of(product, key, figure).text();
        int failures = figures.of(product, key, UserBenchmark.FAILED).byRound().size();
        return failures == 0 ? text : (text + " failed " + failures + "×").strip();
    }

    private static List<String> yardsticksOf(String product) {
        return switch (product) {
            case Work.BALSA ->
                List.of(Work.BEFORE, Work.REDIS, Work.THREE_REDIS, Work.ETCD, Work.JGROUPS, Work.SOFA_JRAFT, Work.BARE);
            case Work.BEFORE -> List.of(Work.REDIS, Work.JGROUPS);
            case Work.QUICK, Work.ENCRYPTED, Work.LARGE -> List.of(Work.BALSA);
            case Work.BARE_LARGE -> List.of(Work.BARE);
            default -> List.of();
        };
    }

    private String scaling() {
        Series ratio = figures.of(Work.BALSA, new Case(Work.PUT, 1024).key(), UserBenchmark.RATE)
                .dividedBy(figures.of(Work.BALSA, new Case(Work.PUT, 256).key(), UserBenchmark.RATE));
        return ratio.isEmpty()
                ? ""
                : "With 1,024 puts in flight, Balsa has " + ratio.text() + " times its rate with 256.\n\n";
    }

    private String handovers() {
        Series ratio = figures.of(Work.BALSA, new Case(Work.HANDOVER, 16).key(), UserBenchmark.RATE)
                .dividedBy(figures.of(Work.BALSA, new Case(Work.PUT, 1).key(), UserBenchmark.RATE));
        return ratio.isEmpty()
                ? ""
                : "One lock changes hands at " + ratio.text() + " times Balsa's rate of puts with 1 in flight.\n\n";
    }

    private String firstSeconds() {
        List<List<String>> lines = new ArrayList<>();
        for (Work work : works()) {
            for (String product : products) {
                lines.add(line(
                        work.label() + ": " + nameOf(product), SECONDS.stream().map(second -> figures.of(
                                        product, Case.startOf(work), UserBenchmark.SECOND + second)
                                .medianText())));
            }
        }
        return table(SECONDS.stream().map(second -> "second " + second).toList(), lines);
    }

    private static List<String> line(String label, Stream<String> cells) {
        return Stream.concat(Stream.of(label), cells).toList();
    }

    /** @param lines each with its label first */
    private static String table(List<String> headings, List<List<String>> lines) {
        List<List<String>> shown = new ArrayList<>(lines);
        shown.removeIf(line -> line.stream().skip(1).allMatch(String::isEmpty));
        if (shown.isEmpty()) {
            return "";
        }
        List<Integer> columns = IntStream.rangeClosed(0, headings.size())
                .filter(column ->
                        shown.stream().anyMatch(line -> !line.get(column).isEmpty()))
                .boxed()
                .toList();
        shown.add(0, line("", headings.stream()));
        shown.add(1, line("---", Collections.nCopies(headings.size(), "--:").stream()));
        StringBuilder text = new StringBuilder();
        for (List<String> line : shown) {
            columns.forEach(column -> text.append("| ").append(line.get(column)).append(' '));
            text.append("|\n");
        }
        return text.append('\n').toString();
    }
}
