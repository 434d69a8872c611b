package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.snapshot.FileSnapshotStorage;
import io.balsa.server.support.Transcript;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for the data of a stopped node. */
class StoppedNodeCommandsTest {
    private static final NodeId NODE = NodeId.of("n2");
    private static final Configuration MEMBERS = Configuration.of(List.of(NodeId.of("n1"), NODE));

    @TempDir
    Path temporary;

    private Path data() {
        return temporary.resolve("n2");
    }

    @BeforeEach
    void fill() throws IOException {
        try (DataDirectory directory = DataDirectory.open(data(), "orders", NODE);
                LogStorage log = directory.openLog();
                FileSnapshotStorage snapshots = directory.openSnapshots();
                SnapshotStorage.Writing writing = snapshots.write(new SnapshotMetadata(2, 1, 5, MEMBERS))) {
            log.append(List.of(
                    new LogEntry(1, 1, EntryType.CONFIGURATION, 1, MEMBERS.encode()),
                    new LogEntry(2, 1, EntryType.COMMAND, 5, new byte[1000]),
                    new LogEntry(3, 2, EntryType.COMMAND, 6, new byte[1000])));
            log.sync();
            writing.output().write(new byte[10_000]);
            writing.publish();
        }
    }

    /** Plays a script in {@code src/test/resources/stopped-node}. */
    private void play(String name) {
        new Transcript(new BalsaShell(temporary), Map.of())
                .play(Path.of(System.getProperty("basedir", ""), "src/test/resources/stopped-node", name + ".txt"));
    }

    private static void damage(Path directory, String glob) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            Path file = files.iterator().next();
            byte[] content = Files.readAllBytes(file);
            // The damage is in the middle of the written part. The file may be longer.
            int at = content.length - 1;
            while (content[at] == 0) {
                at--;
            }
            content[at - 20] ^= 4;
            Files.write(file, content);
        }
    }

    @Test
    void wholeDataAreDescribed() {
        play("whole");
    }

    @Test
    @Tag("case-30")
    void aDamagedLogIsNamedWithTheWayOut() throws IOException {
        damage(data().resolve("log"), "*.segment");
        play("damaged-log");
    }

    @Test
    @Tag("case-32")
    void aDamagedSnapshotIsNamed() throws IOException {
        damage(data().resolve("snapshots"), "*.snapshot");
        play("damaged-snapshot");
    }

    @Test
    void aRunningNodeIsLeftAlone() {
        try (DataDirectory directory = DataDirectory.open(data(), "orders", NODE)) {
            assertThat(directory.path()).isEqualTo(data());
            play("running");
        }
    }

    @Test
    @Tag("case-33")
    void anotherDirectoryIsNotTakenForANode() {
        play("other-directory");
    }

    @Test
    @Tag("case-38")
    void dataIsDiscardedOnlyWhenConfirmedAndThenMovedAside() {
        play("discarded");
    }

    @Test
    void aCopyReplacesNoDataAndServesMembersOnly() throws IOException {
        DataDirectory.open(temporary.resolve("new-n1"), "orders", NodeId.of("n1"))
                .close();
        play("refused-copies");
        assertThat(temporary.resolve("new-n3")).doesNotExist();
    }

    /** Its commands are messages that begin with a small number, as those of Balsa do. */
    @Test
    @Tag("case-91")
    void theLogOfAnApplicationIsNotTakenForThatOfBalsa() throws IOException {
        Path copy = temporary.resolve("application");
        byte[] command = {8, 1, 18, 3, 't', 'e', 'a'};
        try (DataDirectory directory = DataDirectory.open(copy, "orders", NODE);
                LogStorage log = directory.openLog()) {
            log.append(List.of(
                    new LogEntry(1, 1, EntryType.CONFIGURATION, 1, MEMBERS.encode()),
                    new LogEntry(2, 1, EntryType.COMMAND, 5, command)));
            log.sync();
        }
        Files.move(data(), temporary.resolve("other"));
        Files.move(copy, data());
        play("copy-of-application");
        assertThat(temporary.resolve("new-n1")).doesNotExist();
    }

    @Test
    @Tag("case-91")
    void theSnapshotOfAnApplicationIsNotTakenForThatOfBalsa() {
        play("copy-of-application");
        assertThat(temporary.resolve("new-n1")).doesNotExist();
    }
}
