package io.balsa.bench.users;

import static io.balsa.bench.users.LargeStoreBenchmark.KEY;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The ratios for a replicated store as a Markdown table, with the figures behind them. A ratio that lacks one of its figures is left empty.
 *
 * @param megabytes the size of the large store
 */
record StoreTable(Figures figures, int megabytes) {
    /** In the order of the columns. */
    static final List<String> PRODUCTS = List.of(Work.BALSA, Work.SOFA_JRAFT, Work.RATIS);

    String text() {
        String large = String.format(Locale.ROOT, "%,d MB", megabytes);
        String small = String.format(Locale.ROOT, "%,d MB", megabytes / LargeStoreBenchmark.SMALLER_BY);
        List<String> lines = new ArrayList<>(
                List.of("|  | Balsa | SOFAJRaft | Ratis | ratio | to |", "| --- | --: | --: | --: | --: | --- |"));
        for (Case what : Work.REPLICATE_STORE.casesOf(Work.BALSA)) {
            String label = "durable puts per second, " + what.inFlight() + " in flight";
            lines.add(toFasterPeer(label, what.key(), UserBenchmark.RATE, Math::max));
        }
        lines.add(toFasterPeer("a new member for " + large + ", s", KEY, LargeStoreBenchmark.NEW_MEMBER, Math::min));
        lines.add(own("restart with " + small + ", ms", LargeStoreBenchmark.SMALL_RESTART));
        lines.add(toOwn(
                "restart with " + large + ", ms",
                LargeStoreBenchmark.LARGE_RESTART,
                LargeStoreBenchmark.SMALL_RESTART,
                "the restart with " + small));
        lines.add(toOwn("disk use, MB", LargeStoreBenchmark.TOTAL, LargeStoreBenchmark.STORE, "the store's own"));
        lines.add(own("peak disk use outside the store, MB", LargeStoreBenchmark.MAX_OVERHEAD));
        return String.join("\n", lines) + "\n";
    }

    private String toFasterPeer(String label, String key, String figure, BinaryOperator<Double> faster) {
        SortedMap<Integer, Double> ratis = figures.of(Work.RATIS, key, figure).byRound();
        SortedMap<Integer, Double> best =
                new TreeMap<>(figures.of(Work.SOFA_JRAFT, key, figure).byRound());
        best.keySet().retainAll(ratis.keySet());
        best.replaceAll((round, value) -> faster.apply(value, ratis.get(round)));
        Figures.Series ratio = figures.of(Work.BALSA, key, figure).dividedBy(new Figures.Series(best));
        return line(label, key, figure, ratio.text(), "the faster of the two");
    }

    private String toOwn(String label, String figure, String divisor, String divisorLabel) {
        Figures.Series ratio = figures.of(Work.BALSA, KEY, figure).dividedBy(figures.of(Work.BALSA, KEY, divisor));
        return line(label, KEY, figure, ratio.text(), divisorLabel);
    }

    private String own(String label, String figure) {
        return line(label, KEY, figure, "", "");
    }

    private String line(String label, String key, String figure, String ratio, String divisorLabel) {
        List<String> cells = new ArrayList<>(List.of(label));
        PRODUCTS.forEach(product -> cells.add(figures.of(product, key, figure).medianText()));
        cells.addAll(List.of(ratio, divisorLabel));
        return "| " + String.join(" | ", cells) + " |";
    }
}
