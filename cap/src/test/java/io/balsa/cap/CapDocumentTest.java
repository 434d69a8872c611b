package io.balsa.cap;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What {@code docs/reference/cap.md} promises. */
class CapDocumentTest {
    private static final Path DOCUMENT = Path.of("../docs/reference/cap.md");

    @Test
    void theReferenceNamesEachOption() throws IOException {
        assertThat(Files.readAllLines(DOCUMENT).stream()
                        .filter(line -> line.startsWith("| `cap."))
                        .map(line -> line.replaceFirst("[^|]+\\|$", "")))
                .containsExactlyElementsOf(
                        Arrays.stream(CapKey.values()).map(CapDocumentTest::row).toList());
    }

    private static String row(CapKey key) {
        String otherwise = key.defaultText().matches("[a-z0-9_.]+") && !key.isMapping()
                ? "`" + key.defaultText() + "`"
                : key.defaultText();
        return "| `" + key.path() + "` | " + key.type() + " | " + otherwise + " |";
    }

    /** The tests of the table in "CP, AP or CA": for each row, those of its cells. */
    private static final Map<String, List<String>> TESTS = Map.of(
            "no partition",
            List.of(
                    "CapSessionTest.aNodeThatIsCutOffRefusesAtOnceAnswersOldValuesAndCatchesUp",
                    "internal.gossip.core.MapReplicaRandomTest.allNodesComeToTheSameAndLoseNothing",
                    "internal.manager.CapManagerTest.withCaAllNodesRefuseFromThePartitionToTheHeal"),
            "on the majority side",
            List.of(
                    "internal.manager.CapManagerTest.theMajorityDegradesOnlyWhereEachNodeIsWatched",
                    "internal.manager.CapManagerTest.withApEachPartGoesOnIfItHasEnoughNodes",
                    "internal.manager.CapManagerTest.withCaAllNodesRefuseFromThePartitionToTheHeal"),
            "on the minority side",
            List.of(
                    "internal.manager.CapManagerTest.withCpAMinorityRefusesWhatIsStrongAndAnswersWhatMayBeOld",
                    "internal.manager.CapManagerTest.withApEachPartGoesOnIfItHasEnoughNodes",
                    "internal.manager.CapManagerTest.withCaAllNodesRefuseFromThePartitionToTheHeal"),
            "after the partition heals",
            List.of(
                    "CapSessionTest.aNodeThatIsCutOffRefusesAtOnceAnswersOldValuesAndCatchesUp",
                    "CapSessionTest.aRecoveryWaitsForTheMaps",
                    "internal.manager.CapManagerTest.withCaAllNodesRefuseFromThePartitionToTheHeal"),
            "above the rate limit",
            List.of("internal.service.CapServiceTest.theRateIsLimitedForEachClientButNotForUpkeep"),
            "too many requests fail or are slow",
            List.of("CapSessionTest.aDegradedNodeReadsAsTheStrategySaysUnlessTheCallerNamesALevel"));

    @Test
    void eachPromiseHasATest() throws Exception {
        List<String> lines = Files.readAllLines(DOCUMENT);
        List<String> promises = lines.subList(lines.indexOf("| | `cp` | `ap` | `ca` |") + 2, lines.size()).stream()
                .takeWhile(line -> line.startsWith("| "))
                .map(line -> line.split("\\|", -1)[1].strip())
                .toList();
        assertThat(TESTS).containsOnlyKeys(promises);
        for (String test : TESTS.values().stream().flatMap(List::stream).toList()) {
            int dot = test.lastIndexOf('.');
            assertThat(Class.forName("io.balsa.cap." + test.substring(0, dot)).getDeclaredMethods())
                    .extracting(Method::getName)
                    .contains(test.substring(dot + 1));
        }
    }
}
