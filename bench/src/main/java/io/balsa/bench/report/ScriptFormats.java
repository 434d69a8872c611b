package io.balsa.bench.report;

import io.balsa.bench.ProcessCosts;
import io.balsa.bench.WarmUp;
import io.balsa.bench.report.Figures.Cell;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The outputs that scripts read. Their keys, units and columns are released, and do not follow the tables. */
public final class ScriptFormats {
    /** A case is a work and its load, such as {@code PUT:256}. */
    private static final Map<String, String> WORKS = Map.ofEntries(
            Map.entry("READ", "strong read"),
            Map.entry("LOCK", "lock and release"),
            Map.entry("LEASE", "lease and release"),
            Map.entry("HANDOVER", "handover of one lock, one session each"),
            Map.entry("PUT", "put"),
            Map.entry("SESSIONS", "blocking put, one session each"),
            Map.entry("MANY_KEYS", "put, 100,000 keys"),
            Map.entry("NEW_LEADER", "put, new leader"),
            Map.entry("SECURED", "put, TLS and users"),
            Map.entry("EMBEDDED_LEASE", "lease and release, embedded node"),
            Map.entry("REPLICATE_DURABLY", "replicate, fsync"),
            Map.entry("REPLICATE_IN_MEMORY", "replicate, in memory"),
            Map.entry("REPLICATE_ON_FOLLOWER", "replicate on a follower"),
            Map.entry("REPLICATE_STORE", "replicate, RocksDB"),
            Map.entry("ONE_GROUP", "1 busy group"),
            Map.entry("SOME_GROUPS", "16 busy groups"),
            Map.entry("MANY_GROUPS", "256 busy groups"));

    private static final Map<String, String> PROCESSES = Map.of(
            "application", "application",
            "busiest server", "server 1",
            "second server", "server 2",
            "third server", "server 3");
    private static final Map<String, String> COSTS = Map.of(
            "CPU, µs", ProcessCosts.CPU,
            "JIT, µs", "thread JIT",
            "GC, µs", "thread GC",
            "allocated bytes", "allocated",
            "system calls", "system calls",
            "read and write calls", "read and write calls");
    private static final Pattern REBALANCE = Pattern.compile("count=(\\d+).*event=(\\w+)");
    private static final String RESTART = "restart with ";

    private ScriptFormats() {}

    /** The name of a case's trial. */
    public static String trialOf(String key, String column) {
        String work = key.replaceFirst(":.*", "");
        return WORKS.getOrDefault(work, work) + ": " + column + ", " + key.replaceFirst(".*:", "") + " in flight";
    }

    /** A line has product, {@code CASE/FIGURE}, round and value. */
    static String tsv(Figures figures) {
        String largestRestart = figures.rows.keySet().stream()
                .filter(row -> row.startsWith(RESTART))
                .max(Comparator.comparing(row -> Double.valueOf(row.split(" ", -1)[2])))
                .orElse("");
        Set<String> lines = new TreeSet<>();
        figures.rows.forEach((row, cells) -> cells.forEach((column, cell) -> {
            Set<Integer> rounds = new TreeSet<>(cell.rounds(Figures.SCORE).keySet());
            rounds.addAll(cell.rounds(Figures.FAILED).keySet());
            for (int round : rounds) {
                ToDoubleFunction<String> figure = name -> cell.rounds(name).getOrDefault(round, Double.NaN);
                Map<String, Double> values = ofStore(row, row.equals(largestRestart), figure);
                WORKS.forEach((work, label) -> {
                    Matcher load = Pattern.compile(label + ", (\\d+) in flight").matcher(row);
                    if (load.matches()) {
                        addLoad(work + ":" + load.group(1) + "/", figure, values);
                    }
                    if (row.equals(label + ", 256 in flight")) {
                        addStart(work + ":start/", cell, figure, values);
                    }
                });
                values.values().removeIf(value -> value.isNaN());
                values.forEach((key, value) -> lines.add(column + "\t" + key + "\t" + round + "\t" + value + "\n"));
            }
        }));
        return String.join("", lines);
    }

    private static void addLoad(String key, ToDoubleFunction<String> figure, Map<String, Double> values) {
        values.put(key + "rate", figure.applyAsDouble(Figures.SCORE));
        values.put(key + "failed", figure.applyAsDouble(Figures.FAILED));
        values.put(key + "p50", figure.applyAsDouble("p50") / 1000);
        values.put(key + "p99.9", figure.applyAsDouble("p99.9") / 1000);
        values.put(key + "cpu", figure.applyAsDouble(ProcessCosts.CPU));
        values.put(key + "server cpu", figure.applyAsDouble("server 1: " + ProcessCosts.CPU));
        PROCESSES.forEach((process, source) -> COSTS.forEach(
                (cost, name) -> values.put(key + process + " " + cost, figure.applyAsDouble(source + ": " + name))));
        values.put(key + "application allocated bytes", figure.applyAsDouble("gc.alloc.rate.norm"));
    }

    private static void addStart(String key, Cell cell, ToDoubleFunction<String> figure, Map<String, Double> values) {
        values.put(key + "rate", figure.applyAsDouble(WarmUp.START));
        cell.values.keySet().stream()
                .filter(name -> name.startsWith(WarmUp.SECOND))
                .forEach(name -> values.put(name.replace(WarmUp.SECOND, key + "second "), figure.applyAsDouble(name)));
    }

    private static Map<String, Double> ofStore(String row, boolean isLarge, ToDoubleFunction<String> figure) {
        Map<String, Double> values = new TreeMap<>();
        double millis = figure.applyAsDouble(Figures.SCORE);
        if (row.startsWith(RESTART)) {
            values.put(
                    isLarge ? "large/large restart ms" : "large/small restart ms",
                    millis - figure.applyAsDouble("RocksDB.open"));
        } else if (row.startsWith("a new member")) {
            values.put("large/new member s", millis / 1000);
            values.put("large/store MB", figure.applyAsDouble("store"));
            values.put("large/total MB", figure.applyAsDouble("disk use"));
            values.put("large/max overhead MB", figure.applyAsDouble("peak outside the store"));
        }
        return values;
    }

    /** The table of {@code partitions}, with the medians of the rounds. */
    public static List<String> partitions(Figures figures) {
        List<String> lines = new ArrayList<>(List.of(line("partitions", "event", "moves", "entries", "ms", "CPU ms")));
        figures.rows.forEach((row, cells) -> {
            Matcher name = REBALANCE.matcher(row);
            Cell cell = cells.getOrDefault(Figures.BALSA, new Cell());
            if (name.find() && !cell.rounds(Figures.SCORE).isEmpty()) {
                lines.add(line(
                        name.group(1),
                        name.group(2).toLowerCase(Locale.ROOT),
                        median(cell, "moves"),
                        median(cell, "log entries"),
                        median(cell, Figures.SCORE),
                        median(cell, "CPU time")));
            }
        });
        return lines;
    }

    private static String line(Object... cells) {
        return String.format(Locale.ROOT, "%10s  %-6s %7s %8s %7s %7s", cells);
    }

    private static long median(Cell cell, String figure) {
        List<Double> sorted = cell.rounds(figure).values().stream().sorted().toList();
        return Math.round(sorted.get(sorted.size() / 2));
    }
}
