package io.balsa.raft.internal.storage.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.HardState;
import io.balsa.raft.internal.network.CapturedWarnings;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.port.storage.SnapshotStorage;
import io.balsa.raft.internal.storage.Entries;
import io.balsa.raft.internal.storage.directory.DataDirectory;
import io.balsa.raft.internal.storage.directory.StoppedNode;
import io.balsa.raft.internal.storage.metadata.FileHardStateStorage;
import io.balsa.raft.internal.storage.snapshot.SnapshotStorageContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rights of the files that a node creates. */
class PrivateFilesTest {
    private static final NodeId NODE = NodeId.of("n1");

    @TempDir
    private Path temporary;

    @BeforeEach
    void needsRights() {
        assumeTrue(temporary.getFileSystem().supportedFileAttributeViews().contains("posix"), "no POSIX file system");
    }

    private static String rightsOf(Path file) {
        try {
            return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void fill(Path path) throws IOException {
        try (DataDirectory directory = DataDirectory.open(path, "orders", NODE);
                LogStorage log = directory.openLog();
                FileHardStateStorage hardState = directory.openHardState();
                SnapshotStorage snapshots = directory.openSnapshots()) {
            hardState.save(new HardState(3, Optional.of(NODE)));
            log.append(Entries.entries(1, 10, 1));
            log.sync();
            SnapshotStorageContract.write(snapshots, 10, 1000);
        }
    }

    @Test
    void onlyTheUserOfTheNodeMayOpenItsFiles() throws IOException {
        Path path = temporary.resolve("data").resolve("n1");
        try (CapturedWarnings warnings = new CapturedWarnings()) {
            fill(path);
            fill(path);
            try (StoppedNode node = StoppedNode.open(path)) {
                node.restoreTo(temporary.resolve("restored"), "orders", NODE);
            }
            assertThat(warnings.messages()).isEmpty();
        }
        for (Path directory : new Path[] {path, temporary.resolve("restored")}) {
            try (Stream<Path> files = Files.walk(directory)) {
                assertThat(files).hasSizeGreaterThan(5).allSatisfy(file -> assertThat(rightsOf(file))
                        .as("%s", file)
                        .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------"));
            }
        }
    }

    @Test
    void rootGivesAwayOnlyFilesThatItCreates() throws IOException {
        assumeTrue(userOf(temporary) == 0, "only root can give files to another user");
        Path directory = Files.createDirectory(temporary.resolve("service"));
        Path foreign = Files.createFile(temporary.resolve("foreign"));
        Path link = Files.createLink(directory.resolve("linked.log"), foreign);
        Path existing = Files.createFile(directory.resolve("existing.log"));
        Path created = directory.resolve("created.log");
        Files.setAttribute(directory, "unix:uid", 4_242);
        for (Path file : new Path[] {link, existing, created}) {
            PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                    .close();
        }
        FileOwners.inherit(link);
        assertThat(userOf(foreign)).isZero();
        assertThat(userOf(existing)).isZero();
        assertThat(userOf(created)).isEqualTo(4_242);
    }

    private static int userOf(Path file) throws IOException {
        return (int) Files.getAttribute(file, "unix:uid");
    }

    @Test
    void aDirectoryThatOthersMayReadIsUsedAndNamed() throws IOException {
        Path path = Files.createDirectory(temporary.resolve("n1"));
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (CapturedWarnings warnings = new CapturedWarnings()) {
            fill(path);
            assertThat(warnings.messages()).singleElement().asString().contains("Other users", "chmod -R go= " + path);
        }
        assertThat(rightsOf(path)).isEqualTo("rwxr-xr-x");
    }
}
