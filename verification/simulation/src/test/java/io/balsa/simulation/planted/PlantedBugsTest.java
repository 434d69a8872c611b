package io.balsa.simulation.planted;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulation.Fault;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that the simulator finds bugs: each bug that is planted in the simulated code must break an invariant. */
@Tag("planted")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
@Tag("full")
class PlantedBugsTest {
    private static final int MOST_SEEDS = 500;
    private static final int FEWEST_BUGS = 30;
    /** Whether to search for every bug from seed 1 on and to write the table. */
    private static final boolean ANEW = Boolean.getBoolean("planted.anew");

    private static final Map<String, Future<Map<String, byte[]>>> COMPILED = new HashMap<>();
    private static final Map<String, Optional<BugSearch.Finding>> FINDINGS = new TreeMap<>();

    private static ExecutorService compiling;
    private static MutantCompiler compiler;
    private static Map<String, PlantedBugsTable.Row> table;

    @BeforeAll
    static void compileAll() throws IOException {
        table = ANEW ? Map.of() : PlantedBugsTable.read();
        compiling = Executors.newSingleThreadExecutor();
        compiler = new MutantCompiler();
        PlantedBugs.all().forEach(bug -> COMPILED.put(bug.name(), compiling.submit(() -> compiler.compile(bug))));
    }

    @AfterAll
    static void end() throws IOException {
        compiling.shutdownNow();
        compiler.close();
    }

    static List<PlantedBug> plantedBugs() throws IOException {
        return PlantedBugs.all();
    }

    @ParameterizedTest
    @MethodSource("plantedBugs")
    @Order(1)
    void theSimulatorFindsTheBug(PlantedBug bug) throws Exception {
        Map<String, byte[]> classes = COMPILED.get(bug.name()).get();
        BugSearch search = new BugSearch(bug.faults(), bug.scenario());
        Optional<BugSearch.Finding> finding;
        Planted planted = new Planted(classes);
        try {
            Optional<BugSearch.Finding> again =
                    Optional.ofNullable(table.get(bug.name())).flatMap(row -> search.run(row.seed()));
            finding = again.isPresent() ? again : search.search(MOST_SEEDS);
        } finally {
            planted.remove();
        }
        FINDINGS.put(bug.name(), finding);
        assertThat(finding).as("in %d seeds", MOST_SEEDS).isPresent();
    }

    @Test
    @Order(2)
    void theTableListsAllBugs() throws IOException {
        if (ANEW) {
            PlantedBugsTable.write(PlantedBugs.all(), FINDINGS);
        }
        Map<String, PlantedBugsTable.Row> written = PlantedBugsTable.read();
        assertThat(written).hasSizeGreaterThanOrEqualTo(FEWEST_BUGS);
        assertThat(written.values()).allMatch(row -> row.seed() <= MOST_SEEDS);
        assertThat(written.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey,
                                row -> row.getValue().cases() + ": "
                                        + row.getValue().rule())))
                .isEqualTo(PlantedBugs.all().stream()
                        .collect(Collectors.toMap(
                                PlantedBug::name, bug -> PlantedBugsTable.casesOf(bug) + ": " + bug.rule())));
    }

    /** The simulator finds the bugs and not the way in which they are planted: the same seeds pass without them. */
    @Test
    @Order(3)
    void theSameSeedsPassWithoutTheBugs() throws IOException {
        Map<String, PlantedBugsTable.Row> written = PlantedBugsTable.read();
        assertThat(PlantedBugs.all().stream()
                        .filter(bug -> written.containsKey(bug.name()))
                        .map(bug -> new Run(
                                bug.faults(),
                                bug.scenario(),
                                written.get(bug.name()).seed()))
                        .distinct())
                .allSatisfy(run -> assertThat(new BugSearch(run.faults(), run.scenario()).run(run.seed()))
                        .isEmpty());
    }

    private record Run(Set<Fault> faults, PlantedBug.Scenario scenario, long seed) {}
}
