package io.balsa.simulation.planted;

import io.balsa.simulation.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The table in {@code docs/internals/planted-bugs.md}. For each bug, it names the invariant that the bug breaks, and the first
 * seed that shows it.
 */
final class PlantedBugsTable {
    /**
     * One row.
     *
     * @param cases the cases as they are printed
     * @param rule the rule as it is printed
     * @param invariant the broken invariant
     * @param seed the first seed, from 1 on, that breaks it
     */
    record Row(String cases, String rule, String invariant, long seed) {}

    private static final Path FILE =
            Path.of("..", "..", "docs", "internals", "planted-bugs.md").normalize();

    private static final String INTRODUCTION =
            """
            # Planted bugs

            Mutation testing for the simulator. For each row, a test patches a bug into Balsa's sources, compiles and loads the
            patched classes, and simulates seed 1, seed 2 and so on until an invariant is violated. The case numbers refer to the
            failure cases in cases.md. Where faults are listed, only those are injected, because the trigger is rare in the full
            mix. `halt` is an assertion in the code itself, or anything else but its disk that stops a server. simulation.md
            explains the other invariants, and the faults.

            `mvn verify -Pslow -pl verification/simulation -am` runs the seeds below, and continues the search if a change has moved one.
            `mvn verify -Pplanted -pl verification/simulation -am` restarts every search from seed 1, and regenerates this table.
            Bugs whose trigger is too rare for a search are in `planted/scripted.txt`, and `ScriptedBugsTest` finds them with the scripts of their cases.

            | bug | cases | rule that it breaks | faults | invariant that finds it | seeds needed |
            |---|---|---|---|---|---:|
            """;

    private static final int COLUMNS = 6;

    private PlantedBugsTable() {}

    /** The rows by the names of their bugs. */
    static Map<String, Row> read() throws IOException {
        Map<String, Row> rows = new TreeMap<>();
        for (String line : Files.readAllLines(FILE)) {
            List<String> cells = Arrays.stream(line.split("\\|"))
                    .map(String::strip)
                    .filter(cell -> !cell.isEmpty())
                    .toList();
            if (cells.size() == COLUMNS && cells.get(COLUMNS - 1).matches("\\d+")) {
                rows.put(cells.get(0), new Row(cells.get(1), cells.get(2), cells.get(4), Long.parseLong(cells.get(5))));
            }
        }
        return rows;
    }

    static void write(List<PlantedBug> bugs, Map<String, Optional<BugSearch.Finding>> findings) throws IOException {
        StringBuilder table = new StringBuilder(INTRODUCTION);
        for (PlantedBug bug : bugs) {
            findings.get(bug.name()).ifPresent(finding -> table.append("| ")
                    .append(String.join(
                            " | ",
                            bug.name(),
                            casesOf(bug),
                            bug.rule(),
                            faultsOf(bug),
                            finding.violation().invariant(),
                            String.valueOf(finding.seed())))
                    .append(" |\n"));
        }
        Files.writeString(FILE, table);
    }

    private static String faultsOf(PlantedBug bug) {
        return bug.faults().isEmpty()
                ? "all"
                : bug.faults().stream().sorted().map(Fault::spelling).collect(Collectors.joining(", "));
    }

    static String casesOf(PlantedBug bug) {
        return bug.cases().isEmpty()
                ? "–"
                : bug.cases().stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
