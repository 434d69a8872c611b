package io.balsa.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./balsa example NAME} as a newcomer runs it, with processes of its own. */
@Tag("processes")
@Tag("full")
class ExamplesIT {
    private static final Path SHOP = Path.of("spring-boot/target/shop.jar").toAbsolutePath();
    private static final Path EXAMPLES = Path.of("target/examples.jar").toAbsolutePath();
    private static final int WIDTH = 80;
    private static final int EXIT_CODE_OF_SIGTERM = 143;
    /** Generous: the machine may be busy. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    @TempDir
    private Path directory;

    private Path temporary;
    private Path out;
    private Process example;

    @BeforeEach
    void makeTemporaryDirectory() throws IOException {
        temporary = Files.createDirectory(directory.resolve("tmp"));
        out = directory.resolve("out");
    }

    private void start(String name) throws IOException {
        example = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + temporary,
                        "-Dbalsa.example.shop=" + SHOP,
                        "-jar",
                        EXAMPLES.toString(),
                        name)
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
    }

    @AfterEach
    void killWhatIsLeft() {
        example.descendants().forEach(ProcessHandle::destroyForcibly);
        example.destroyForcibly().onExit().join();
    }

    @Test
    void relaysShareAnOutboxThroughAKillAndAPause() throws Exception {
        start("partitions");

        assertThat(awaitExitCode()).as(Files.readString(out)).isZero();

        assertThat(Files.readString(out)).contains("0 missing, 0 stale writes accepted");
    }

    @Test
    void aLedgerKeepsItsBalancesThroughABugAKillAndAMigration() throws Exception {
        start("ledger");
        List<ProcessHandle> members = awaitInstances();

        assertThat(awaitExitCode()).as(Files.readString(out)).isZero();

        List<String> lines = Files.readAllLines(out);
        assertThat(lines)
                .anyMatch(line -> line.matches("kill -9 of n\\d, the leader"))
                .containsSubsequence(
                        "the group has undone that Transfer, and serves on",
                        "0 of 3 members run build 2: ChargeFee is refused",
                        "1 of 3 members run build 2: ChargeFee is refused",
                        "2 of 3 members run build 2: ChargeFee is refused",
                        "2 of 3 members run build 2: a large transfer is applied",
                        "3 of 3 members run build 2: ChargeFee is applied",
                        "3 of 3 members run build 2: a large transfer is rejected")
                .allMatch(line -> line.length() <= WIDTH);
        assertThat(lines)
                .filteredOn(line -> line.matches("n\\d has +\\{.*}, fees 25"))
                .hasSize(3);
        assertNothingIsLeft(members);
    }

    @Test
    void threeStoresKeepEveryAcknowledgedWrite() throws Exception {
        start("rocksdb");

        assertThat(awaitExitCode()).as(Files.readString(out)).isZero();

        assertThat(Files.readAllLines(out))
                .filteredOn(line -> line.endsWith("has exactly the acknowledged writes"))
                .hasSize(3);
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void shardsKeepEveryAcknowledgedWriteWhileTheyMove() throws Exception {
        start("shards");

        assertThat(awaitExitCode()).as(Files.readString(out)).isZero();

        assertThat(Files.readAllLines(out))
                .contains(
                        "n1 has 16 shards with exactly the acknowledged writes",
                        "n2 has 12 shards with exactly the acknowledged writes",
                        "n4 has 8 shards with exactly the acknowledged writes",
                        "each shard has three replicas");
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void threeApplicationsSurviveTheDeathOfTheirLeader() throws Exception {
        start("spring-boot");
        List<ProcessHandle> instances = awaitInstances();

        assertThat(awaitExitCode()).as(Files.readString(out)).isZero();

        assertThat(Files.readAllLines(out))
                .anyMatch(line -> line.matches(".* kill -9 of n\\d, the leader"))
                .anyMatch(line -> line.matches(".* n\\d leads, and ships .* s after the kill"))
                .noneMatch(line -> line.contains("FAILED"))
                .allMatch(line -> line.length() <= WIDTH);
        assertNothingIsLeft(instances);
    }

    @Test
    void nothingIsLeftOfAnExampleThatIsStopped() throws Exception {
        start("spring-boot");
        List<ProcessHandle> instances = awaitInstances();

        example.destroy();

        assertThat(awaitExitCode()).isEqualTo(EXIT_CODE_OF_SIGTERM);
        assertNothingIsLeft(instances);
    }

    @Test
    void threeProcessesTakeTurnsAtALock() throws Exception {
        start("lock");

        assertThat(awaitExitCode()).as(Files.readString(out)).isZero();

        assertThat(Files.readAllLines(out))
                .filteredOn(line -> line.startsWith("token "))
                .hasSize(12);
        assertNothingIsLeft(List.of());
    }

    @Test
    void anOrderIsFinishedOrUndoneThoughAShopIsKilled() throws Exception {
        start("order");

        assertThat(awaitExitCode()).as(Files.readString(out)).isZero();

        assertThat(Files.readAllLines(out))
                .anyMatch(line -> line.contains("kill -9 of n2"))
                .anyMatch(line -> line.contains("payment   was done before"))
                .contains("Nothing was lost, and nothing was done twice.")
                .allMatch(line -> line.length() <= WIDTH);
        assertNothingIsLeft(List.of());
    }

    private List<ProcessHandle> awaitInstances() {
        return await().atMost(PATIENCE).until(() -> example.descendants().toList(), instances -> instances.size() == 3);
    }

    private int awaitExitCode() throws InterruptedException, IOException {
        boolean hasEnded = example.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(hasEnded).as("it ends, after%n%s", Files.readString(out)).isTrue();
        return example.exitValue();
    }

    private void assertNothingIsLeft(List<ProcessHandle> instances) throws IOException {
        assertThat(instances).noneMatch(ProcessHandle::isAlive);
        try (Stream<Path> files = Files.list(temporary)) {
            assertThat(files).isEmpty();
        }
    }
}
