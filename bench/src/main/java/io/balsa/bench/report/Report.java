package io.balsa.bench.report;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the results of a run for the terminal, the browser and the manual.
 *
 * @param section the name of its place in a page
 * @param facts about the run, the machine and the products
 */
public record Report(String section, Figures figures, Map<String, String> facts) {
    /** The file that {@link Figures#read} takes. */
    public static final String TSV = "figures.tsv";

    private static final String SUMMARY = "summary";
    private static final String ANY_RESULTS = "results";
    private static final String COMPARISON = "comparison";
    private static final String NEIGHBORS = "neighbors";

    /** For a terminal, with the main table last. */
    public String text(boolean withProcesses) {
        return factList()
                + Tables.processes(figures, (row, column) -> withProcesses).markdown(true)
                + Tables.findings(figures).markdown(true)
                + Tables.results(figures).markdown(true) + Tables.LEGEND + "\n"
                + (section.startsWith(NEIGHBORS) ? "\n" + NeighborTables.detailed(figures, facts, true) : "");
    }

    private String factList() {
        return facts.entrySet().stream()
                .map(fact -> "- **" + fact.getKey() + ":** " + fact.getValue() + "\n")
                .collect(Collectors.joining("", "", "\n"));
    }

    /** Replaces the files of the run. */
    public void write(Path directory) throws IOException {
        Markup chart = Chart.draw(figures.rows);
        Markup body = Markup.all(
                Markup.of("p class='faint'", facts.getOrDefault("Machine", "")),
                Markup.of("p class='faint'", Chart.LEGEND),
                Markup.of("figure", Chart.drawEach(figures.rows)),
                Markup.of("h2", "Results"),
                Markup.of("p class='faint'", Tables.LEGEND),
                Markup.of("section", Tables.results(figures).html()),
                Markup.of("section", Tables.findings(figures).html()),
                Markup.of("h2", "Products and method"),
                Markup.of(
                        "dl",
                        facts.entrySet().stream()
                                .map(fact -> Markup.all(
                                        Markup.of("dt", fact.getKey()),
                                        Markup.of("dd", fact.getValue().replace("`", ""))))
                                .toList()),
                Markup.of("h2", "Where the time of one operation goes"),
                Markup.of(
                        "section",
                        Tables.processes(figures, (row, column) -> true).html()));
        replace(directory.resolve(TSV), figures.tsv());
        if (section.matches("(as-users|compare|rocksdb)(-.*)?")) {
            replace(directory.resolve("results.tsv"), ScriptFormats.tsv(figures));
        }
        replace(directory.resolve("results.md"), text(true));
        replace(directory.resolve("chart.svg"), chart.source());
        replace(directory.resolve("charts/overview.svg"), chart.source());
        replace(
                directory.resolve("report.html"),
                resource(Report.class, "report.html").replace("${body}", body.source()));
    }

    /** Throws an {@link IllegalArgumentException} if the page has no place for this run. */
    public void check(Path page) throws IOException {
        if (sectionIn(page).isEmpty() && sectionIn(detailsOf(page)).isEmpty()) {
            throw new IllegalArgumentException(
                    page + " must have the lines <!-- " + section + ": begin --> and <!-- " + section + ": end -->");
        }
    }

    /** The manual's page has only the summary. */
    private static Path detailsOf(Path page) {
        return page.endsWith("performance.md") ? page.resolveSibling("benchmarks.md") : page;
    }

    private Optional<String> sectionIn(Path page) throws IOException {
        return Files.isRegularFile(page) ? sectionIn(textOf(page)) : Optional.empty();
    }

    private Optional<String> sectionIn(String text) {
        return Stream.of(section, section.equals(COMPARISON) ? SUMMARY : section.replace("as-users", ANY_RESULTS))
                .filter(name -> between(name).matcher(text).find())
                .findFirst();
    }

    /** The page of tables gets a new section for a preset's first run. */
    private String textOf(Path page) throws IOException {
        String text = Files.readString(page);
        return page.endsWith("benchmarks.md") && sectionIn(text).isEmpty()
                ? text + "\n## Preset " + section + "\n\n<!-- " + section + ": begin --><!-- " + section + ": end -->\n"
                : text;
    }

    /** Replaces this run's section and its chart. A page describes one version, so it omits an earlier build. */
    public void publish(Path page) throws IOException {
        Map<String, String> shownFacts = new LinkedHashMap<>(facts);
        shownFacts.computeIfPresent("Run", (name, run) -> run.replaceAll(" --before[ =]('[^']*'|[^ `]+)", ""));
        Report shown = new Report(section, figures.where((column, cell) -> !column.equals("before")), shownFacts);
        // The neighbors' summary has all their figures, so the page of tables needs no second copy.
        boolean isComplete = section.startsWith(NEIGHBORS) && sectionIn(page).isPresent();
        for (Path each : isComplete ? List.of(page) : List.of(page, detailsOf(page))) {
            if (sectionIn(each).isPresent()) {
                shown.publish(each, sectionIn(each).orElseThrow());
            }
        }
    }

    private void publish(Path page, String name) throws IOException {
        String run = facts.getOrDefault("Run", "");
        String machine = facts.getOrDefault("Machine", "") + "\n\n";
        String findings = Tables.findings(figures).markdown(false) + factList();
        String content;
        String origin = run.substring(0, run.indexOf('`', 1) + 1) + " on " + machine;
        if (name.startsWith(NEIGHBORS) && !page.endsWith("benchmarks.md")) {
            content = NeighborTables.detailed(figures, facts, false) + run + " " + machine;
        } else if (name.equals(SUMMARY) && detailsOf(page).equals(page)) {
            content = ReadmeTable.markdown(figures) + origin;
        } else if (name.equals(SUMMARY)) {
            content = SummaryTables.detailed(figures) + run + " " + machine + chart(page, name);
        } else if (name.equals(COMPARISON) && page.endsWith("benchmarks.md")) {
            content = Tables.details(figures).markdown(false)
                    + Tables.findings(figures).markdown(false);
        } else {
            content = chart(page, name) + Tables.results(figures).markdown(false) + findings;
        }
        replace(page, fill(textOf(page), name, content));
        Path internals = page.resolveSibling(pathToDocs(page) + "internals/benchmarking.md");
        if (name.equals(COMPARISON) && Files.isRegularFile(internals)) {
            Table profile = Tables.processes(
                    figures,
                    (row, column) -> column.equals(Figures.BALSA) && row.matches("(free lock|registration|lease).*"));
            String text = fill(Files.readString(internals), "products", factList());
            replace(internals, fill(text, "profile", profile.markdown(false)));
        }
    }

    /** Writes the chart of a section, and returns the Markdown that shows it. */
    private String chart(Path page, String name) throws IOException {
        String image = pathToDocs(page) + "images/" + (name.equals(ANY_RESULTS) ? "performance" : section) + ".svg";
        replace(
                page.toAbsolutePath().resolveSibling(image).normalize(),
                Chart.draw(figures.rows).source() + "\n");
        return "![The results as bars](" + image + ")\n\n";
    }

    /** The manual's folders of images and internals lie beside its reference. Another page has them in its folder. */
    private static String pathToDocs(Path page) {
        return page.toAbsolutePath().normalize().getParent().endsWith("reference") ? "../" : "";
    }

    private static Pattern between(String name) {
        return Pattern.compile("(?s)(<!-- " + name + ": begin -->).*?(<!-- " + name + ": end -->)");
    }

    private static String fill(String page, String name, String content) {
        return between(name).matcher(page).replaceFirst("$1\n\n" + Matcher.quoteReplacement(content) + "$2");
    }

    /** Writes a file atomically. */
    public static void replace(Path file, String content) throws IOException {
        Path written =
                Files.createDirectories(file.toAbsolutePath().getParent()).resolve(file.getFileName() + ".tmp");
        Files.move(Files.writeString(written, content), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** The text of a resource in the package of a class. */
    public static String resource(Class<?> nearby, String name) throws IOException {
        try (InputStream input = nearby.getResourceAsStream(name)) {
            return new String(input.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
