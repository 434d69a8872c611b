package io.balsa.bench.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsersTest {
    @Test
    void savedFiguresGiveMediansRangesAndRatiosWithinEachRound(@TempDir Path directory) throws IOException {
        Figures saved = new Figures();
        double[] balsa = {1000, 3000, 2000};
        double[] redis = {2000, 1000, 4000};
        for (int round = 0; round < 3; round++) {
            saved.put(round, Work.BALSA, "PUT:256/rate", balsa[round]);
            saved.put(round, Work.REDIS, "PUT:256/rate", redis[round]);
        }
        saved.put(0, Work.BALSA, "PUT:1024/failed", 1);
        saved.write(directory.resolve("results.tsv"));
        Figures figures = new Figures();
        figures.read(directory.resolve("results.tsv"));

        assertThat(new Tables(figures, Work.USUAL).overview())
                .contains(
                        """
                        |  | Balsa | Redis | Balsa / Redis |
                        | --- | --: | --: | --: |
                        | put, 256 in flight | 2,000 (1,000–3,000) | 2,000 (1,000–4,000) | 0.50 (0.50–3.00) |
                        | put, 1,024 in flight | failed 1× |  |  |
                        """);
    }

    @Test
    void aStoreIsComparedWithThePeerThatIsFasterInEachRound() {
        Figures figures = new Figures();
        double[][] rounds = {{600, 300, 100}, {600, 100, 200}};
        for (int round = 0; round < rounds.length; round++) {
            for (int i = 0; i < StoreTable.PRODUCTS.size(); i++) {
                figures.put(round, StoreTable.PRODUCTS.get(i), "REPLICATE_STORE:16/rate", rounds[round][i]);
                figures.put(round, StoreTable.PRODUCTS.get(i), "large/new member s", rounds[round][i]);
            }
        }
        figures.put(0, Work.BALSA, "REPLICATE_STORE:1/rate", 500);
        figures.put(0, Work.SOFA_JRAFT, "REPLICATE_STORE:1/rate", 100);

        assertThat(new StoreTable(figures, 1000).text())
                .contains(
                        " 1 in flight | 500 | 100 |  |  |",
                        "16 in flight | 600 | 200 | 150 | 2.50 (2.00–3.00) |",
                        "1,000 MB, s | 600 | 200 | 150 | 6.00 (6.00–6.00) |");
    }

    @Test
    void casesOfOneSetupShareAJvm() {
        assertThat(Trials.select(Work.USUAL, Pattern.compile("^put: redis$|lock.*redis, 16 ")))
                .singleElement()
                .satisfies(trial -> assertThat(trial.cases())
                        .extracting(Case::key)
                        .isEqualTo(List.of("LOCK:16", "PUT:1", "PUT:16", "PUT:256")));
    }

    @Test
    void allocationIsReadFromAThreadDump() {
        String dump =
                """
                "main" #1 prio=5 os_prio=0 cpu=51.2ms elapsed=3.1s allocated=512B defined_classes=4 tid=0x7f nid=0x1a waiting
                "loop" #9 prio=5 os_prio=0 cpu=51.2ms elapsed=3.1s allocated=300M defined_classes=0 tid=0x8f nid=27 runnable
                "VM Thread" os_prio=0 cpu=1.0ms elapsed=3.1s tid=0x9f nid=0x1c runnable
                """;
        assertThat(ProcessMeter.allocatedBytes(dump)).isEqualTo(Map.of("0x1a", 512L, "27", 300L << 20));
    }

    @Test
    void thePerformancePageHasASectionForTheResults() throws IOException {
        assertThat(new Page(Path.of("../docs/performance.md")).hasSection()).isTrue();
    }
}
