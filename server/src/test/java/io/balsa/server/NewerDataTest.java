package io.balsa.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.server.base.ExitCode;
import io.balsa.server.node.NodePlace;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Intact data of a newer format is reported as newer, never as damaged, and stays as it is. */
@Timeout(TestTimeouts.TEST_SECONDS)
class NewerDataTest {
    /** Where the state has the last byte of its format. */
    private static final int STATE_FORMAT = 11;

    @TempDir
    private Path temporary;

    private final NodePlace place = new NodePlace();
    private Path data;
    private Path backup;

    @BeforeEach
    void writeData() {
        data = temporary.resolve("n1");
        backup = temporary.resolve("orders.backup");
        try (ServedNode node = place.start("orders", data)) {
            node.run("kv", "put", "city", "Lisbon", "--timeout=2m").succeeded();
            node.run("backup", "save", backup.toString(), "--timeout=2m").succeeded();
            Awaitility.await().until(() -> node.node().status().snapshotIndex() > 0);
        }
    }

    @Test
    void theStateInASnapshot() throws IOException {
        try (DataDirectory directory = open();
                SnapshotStorage snapshots = directory.openSnapshots()) {
            SnapshotMetadata old = snapshots.latest().orElseThrow().metadata();
            byte[] state;
            try (InputStream input = snapshots.read(snapshots.latest().orElseThrow())) {
                state = input.readAllBytes();
            }
            state[STATE_FORMAT] = FormatVersions.SNAPSHOT + 1;
            try (SnapshotStorage.Writing writing = snapshots.write(
                    new SnapshotMetadata(old.index() + 10, old.term(), old.timeMillis(), old.configuration()))) {
                writing.output().write(state);
                writing.publish();
            }
        }
        assertNewer(serve(), recover(), restoreCopy());
    }

    @Test
    void theFileOfASnapshot() throws IOException {
        Path snapshot = snapshot();
        byte[] bytes = Files.readAllBytes(snapshot);
        ByteBuffer fields = ByteBuffer.wrap(bytes).putShort(4, (short) 2);
        Files.write(snapshot, sealed(bytes, 36 + fields.getInt(32)));
        assertNewer(serve(), verify("snapshot"), recover(), restoreCopy());
        assertThat(snapshot).hasBinaryContent(bytes);
    }

    @Test
    void aCorruptFormatFieldIsStillDamage() throws IOException {
        byte[] bytes = Files.readAllBytes(snapshot());
        bytes[5]++;
        Files.write(snapshot(), bytes);
        assertThat(verify("snapshot").exitCode()).isEqualTo(ExitCode.DATA_DAMAGED.code());
    }

    @Test
    void aCommandInTheLog() {
        byte[] command = Command.newBuilder()
                .setVersion(FormatVersions.COMMAND + 1)
                .build()
                .toByteArray();
        try (DataDirectory directory = open();
                LogStorage log = directory.openLog()) {
            long last = log.lastIndex();
            long timeMillis = log.read(last, last, 1 << 20).get(0).timeMillis();
            log.append(List.of(new LogEntry(last + 1, log.termAt(last), EntryType.COMMAND, timeMillis, command)));
            log.sync();
        }
        assertNewer(serve(), recover());
    }

    @Test
    void theTermAndVote() throws IOException {
        Path file = data.resolve("hard-state");
        byte[] bytes = Files.readAllBytes(file);
        ByteBuffer fields = ByteBuffer.wrap(bytes).putShort(4, (short) 2);
        Files.write(file, sealed(bytes, fields.capacity() - 4));
        assertNewer(serve());
    }

    @Test
    void aDataDirectory() throws IOException {
        Path file = data.resolve("node.properties");
        List<String> lines = Files.readAllLines(file).stream()
                .filter(line -> !line.startsWith("checksum="))
                .map(line -> line.startsWith("format=") ? "format=9" : line)
                .toList();
        byte[] checked = ("{" + String.join(", ", lines) + "}").getBytes(UTF_8);
        Files.writeString(
                file,
                String.join("\n", lines) + "\nchecksum=" + HexFormat.of().toHexDigits(crc(checked, checked.length))
                        + "\n");
        assertNewer(serve(), verify("log"), verify("snapshot"), recover(), restoreCopy());
        // Whoever goes back to an older version on purpose needs this.
        Cli.run("data", "discard", "--data", data.toString(), "--yes").succeeded();
    }

    @Test
    void aBackup() throws IOException {
        byte[] bytes = Files.readAllBytes(backup);
        ByteBuffer fields = ByteBuffer.wrap(bytes).putShort(8, (short) 2);
        Files.write(backup, sealed(bytes, 14 + fields.getInt(10)));
        assertNewer(
                Cli.run("backup", "inspect", backup.toString()),
                Cli.run("backup", "restore", backup.toString(), "--config", newConfig("orders-2")));
    }

    private void assertNewer(Cli.Result... results) {
        assertThat(results).allSatisfy(result -> {
            assertThat(result.exitCode()).as("%s", result).isEqualTo(ExitCode.DATA_NEWER.code());
            assertThat(result.err())
                    .contains("written by a newer version of Balsa", "use a newer version")
                    .doesNotContain("damaged", "discard", "Exception");
        });
        assertThat(temporary.resolve("new/node.properties")).doesNotExist();
        assertThat(temporary.resolve("new/hard-state")).doesNotExist();
    }

    private DataDirectory open() {
        return DataDirectory.open(data, "orders", NodeId.of("n1"));
    }

    private Path snapshot() throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("snapshots"))) {
            return files.max(Path::compareTo).orElseThrow();
        }
    }

    private Cli.Result serve() {
        return Cli.run("serve", "--config", place.configure("orders", data).toString());
    }

    private Cli.Result verify(String what) {
        return Cli.run(what, "verify", "--data", data.toString());
    }

    private Cli.Result recover() {
        return Cli.run("recover", "--from", data.toString(), "--config", newConfig("orders-2"), "--yes");
    }

    private Cli.Result restoreCopy() {
        return Cli.run("data", "restore", "--from", data.toString(), "--config", newConfig("orders"));
    }

    private String newConfig(String clusterId) {
        return place.configure(clusterId, temporary.resolve("new")).toString();
    }

    /** Writes the checksum of the first bytes behind them. */
    private static byte[] sealed(byte[] bytes, int length) {
        ByteBuffer.wrap(bytes).putInt(length, crc(bytes, length));
        return bytes;
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
