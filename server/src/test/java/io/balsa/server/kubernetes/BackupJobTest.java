package io.balsa.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.server.support.Repository;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the script of the CronJob against a node. */
@Tag("slow")
class BackupJobTest {
    /** The newest comes first, and is from a host with a wrong clock. */
    private static final List<String> EARLIER =
            List.of("29990101T030000Z.backup", "20200102T030000Z.backup", "20200101T030000Z.backup");

    @TempDir
    private Path volume;

    @TempDir
    private Path secret;

    private Path latest;

    @AutoClose
    private CoordinationNode node;

    @BeforeEach
    void fillTheVolume() throws IOException {
        start(OneNode.builder());
        for (String name : EARLIER) {
            Cli.runAt(
                            node.clientAddress(),
                            "backup",
                            "save",
                            volume.resolve(name).toString(),
                            "--timeout=1m")
                    .succeeded();
        }
        Files.createFile(volume.resolve("before-upgrade.backup"));
        latest = Files.createSymbolicLink(volume.resolve("latest"), Path.of(EARLIER.get(0)));
    }

    /** Starts a new cluster with the same ID, in place of the last one. */
    private void start(CoordinationNode.Builder builder) {
        if (node != null) {
            node.close();
        }
        node = builder.start();
        Cli.runAt(node.clientAddress(), "kv", "put", "city", "Lisbon", "--timeout=1m")
                .succeeded();
    }

    @Test
    void keepsTheBackupsFromBeforeALossOfDataAndThoseThatItCannotRead() throws IOException {
        Files.writeString(volume.resolve(EARLIER.get(1)), "truncated");
        start(OneNode.builder());
        Path surplus = volume.resolve("20200103T030000Z.backup");
        Cli.runAt(node.clientAddress(), "backup", "save", surplus.toString(), "--timeout=1m")
                .succeeded();

        Host.Result result = save("1");
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(surplus).doesNotExist();
        assertThat(volume.toFile().list()).containsAll(EARLIER);
        assertThat(EARLIER).allSatisfy(name -> assertThat(result.output()).contains("Kept " + name));
    }

    @Test
    void anEncryptedClusterIsSavedInPlainTextOnlyOnRequest(@TempDir Path data) {
        start(CoordinationNode.builder("n1")
                .member("n1", "127.0.0.1:" + LocalPorts.free())
                .dataDirectory(data)
                .encryption("0f".repeat(32)));
        assertFailedWithoutEffect(save("7"), "--plaintext");
        assertThat(volume.toFile().list()).hasSize(EARLIER.size() + 2);
        assertThat(save("7", "true")).returns(0, Host.Result::exitCode);
        Cli.run("backup", "inspect", latest.toString()).succeeded();
        node.close();
    }

    @Test
    void failsIfTheSecretHasItsKeyUnderAnotherName() throws IOException {
        Files.writeString(secret.resolve("backup.key"), "0123456789abcdef".repeat(4));
        assertFailedWithoutEffect(save("1"), "has no entry 'key'");
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "3, 2", "7, 3"})
    void keepsTheNewBackupTheNewestOthersAndForeignFiles(String copies, int others) throws IOException {
        assertThat(save(copies)).returns(0, Host.Result::exitCode);
        List<String> kept = new ArrayList<>(EARLIER.subList(0, others));
        kept.addAll(List.of(
                "before-upgrade.backup",
                "latest",
                Files.readSymbolicLink(latest).toString()));
        assertThat(volume.toFile().list()).containsExactlyInAnyOrderElementsOf(kept);
        Cli.run("backup", "inspect", latest.toString()).succeeded();
    }

    @Test
    void encryptsWithTheKeyOfTheSecret() throws IOException {
        Path key = Files.writeString(secret.resolve("key"), "0123456789abcdef".repeat(4));
        assertThat(save("7")).returns(0, Host.Result::exitCode);
        assertThat(Cli.run("backup", "inspect", latest.toString()).err()).contains("encrypted");
        Cli.run("backup", "inspect", latest.toString(), "--key-file", key.toString())
                .succeeded();
    }

    @Test
    void aFailedRunChangesNothing() throws IOException {
        Files.writeString(secret.resolve("key"), "not a key");
        assertFailedWithoutEffect(save("1"), "hexadecimal");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "seven", ""})
    void rejectsAnInvalidNumberOfCopies(String copies) {
        assertFailedWithoutEffect(save(copies), "COPIES must be 1 or more");
    }

    private void assertFailedWithoutEffect(Host.Result result, String error) {
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output()).contains(error);
        assertThat(EARLIER).allSatisfy(name -> assertThat(volume.resolve(name)).isNotEmptyFile());
        assertThat(latest).hasSameBinaryContentAs(volume.resolve(EARLIER.get(0)));
    }

    private Host.Result save(String copies) {
        return save(copies, "");
    }

    private Host.Result save(String copies, String plaintext) {
        return Host.run(List.of(
                "env",
                "COPIES=" + copies,
                "PLAINTEXT=" + plaintext,
                "BALSA_CLUSTER=" + node.clientAddress(),
                "JAVA=" + JarProcess.java(),
                "CLASSPATH=" + System.getProperty("java.class.path"),
                "sh",
                "-c",
                "balsa() { \"$JAVA\" -XX:TieredStopAtLevel=1 io.balsa.server.Balsa \"$@\"; }; . \"$0\"",
                Repository.file("deploy/kubernetes/components/backup/save.sh").toString(),
                volume.toString(),
                secret.resolve("key").toString()));
    }
}
