package io.balsa.raft.internal.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.storage.LogStorage;
import io.balsa.raft.internal.storage.ChildJvm;
import io.balsa.raft.internal.storage.Entries;
import io.balsa.raft.port.StorageException;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The lock that keeps a second node, in this process or another, from the data directory of a running one. */
@Tag("case-91")
@Timeout(120)
class DirectoryLockTest {
    private static final NodeId NODE = NodeId.of("n1");

    @AutoClose
    private static ChildJvm neighbour;

    private static BufferedWriter toNeighbour;

    @TempDir
    Path temporary;

    @BeforeAll
    static void startNeighbour() throws IOException {
        neighbour = ChildJvm.start(List.of(), List.of(), Neighbour.class);
        toNeighbour = neighbour.process().outputWriter(StandardCharsets.UTF_8);
    }

    /** Another process, which tries to open directories and prints the results. */
    static final class Neighbour {
        private Neighbour() {}

        public static void main(String[] arguments) throws IOException {
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                String[] words = line.split(" ", 2);
                try (AutoCloseable opened = open(words[0], Path.of(words[1]))) {
                    System.out.println("result opened " + (opened != null));
                } catch (Exception e) {
                    System.out.println("result " + e.getMessage());
                }
            }
        }

        private static AutoCloseable open(String how, Path directory) {
            return how.equals("node") ? openNode(directory) : StoppedNode.open(directory);
        }

        private static AutoCloseable openNode(Path directory) {
            DataDirectory opened = DataDirectory.open(directory, "orders", NODE);
            try {
                opened.openLog().close();
                return opened;
            } catch (RuntimeException e) {
                opened.close();
                throw e;
            }
        }
    }

    /** The results when another process opens the directory as a node, and as a command for stopped nodes. */
    private static List<String> elsewhere(Path directory) throws IOException {
        return List.of(elsewhere("node", directory), elsewhere("stopped", directory));
    }

    private static String elsewhere(String how, Path directory) throws IOException {
        toNeighbour.write(how + " " + directory + "\n");
        toNeighbour.flush();
        return neighbour.awaitLine("result ").substring("result ".length());
    }

    private static void assertInUse(Path directory) throws IOException {
        assertThat(elsewhere(directory)).allSatisfy(answer -> assertThat(answer)
                .contains(directory + " is in use by process "
                        + ProcessHandle.current().pid()));
    }

    private Path path() {
        return temporary.resolve("n1");
    }

    private static DataDirectory open(Path directory) {
        return DataDirectory.open(directory, "orders", NODE);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege on Windows")
    void aSecondOpenInThisProcessDoesNotUnlockTheDirectory() throws IOException {
        Path link = Files.createSymbolicLink(temporary.resolve("link"), path());
        Path roundabout = path().resolve("..").resolve("n1");
        Path hardLinked = Files.createDirectory(temporary.resolve("copy"));
        try (DataDirectory directory = open(path());
                LogStorage log = directory.openLog()) {
            assertThat(log.lastIndex()).isZero();
            Files.createLink(hardLinked.resolve("lock"), path().resolve("lock"));
            for (Path same : List.of(path(), link, roundabout, hardLinked)) {
                assertThatThrownBy(() -> open(same)).hasMessageContaining("in use by another node in this process");
                assertThatThrownBy(() -> StoppedNode.open(same)).hasMessageContaining("stop the node first");
                assertInUse(path());
            }
        }
        assertThat(elsewhere(path())).containsOnly("opened true");
    }

    /** Two class loaders, as for two applications of one application server. */
    @Test
    void aSecondOpenByAnotherClassLoaderDoesNotUnlockTheDirectory() throws Exception {
        URL[] classPath = {
            DataDirectory.class.getProtectionDomain().getCodeSource().getLocation(),
            NODE.getClass().getProtectionDomain().getCodeSource().getLocation()
        };
        try (DataDirectory directory = open(path());
                URLClassLoader other = new URLClassLoader(classPath, null)) {
            assertThatThrownBy(() -> other.loadClass(StoppedNode.class.getName())
                            .getMethod("open", Path.class)
                            .invoke(null, directory.path()))
                    .isInstanceOf(InvocationTargetException.class)
                    .cause()
                    .hasMessageContaining("in use by another node in this process");
            assertInUse(path());
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a deleted lock file may stay while it is open")
    void aDeletedLockFileAdmitsNoOtherNode() throws IOException {
        try (DataDirectory directory = open(path());
                LogStorage log = directory.openLog()) {
            log.append(Entries.entries(1, 3, 1));
            log.sync();
            for (int attempt = 0; attempt < 2; attempt++) {
                Files.delete(path().resolve("lock"));
                assertThat(elsewhere(path())).allSatisfy(answer -> assertThat(answer)
                        .contains("is in use by another process")
                        .contains("fuser " + path().resolve("log").resolve("mark")));
                assertThatThrownBy(() -> open(path())).hasMessageContaining("in use by another node in this process");
            }
        }
        Files.delete(path().resolve("lock"));
        assertThat(elsewhere("stopped", path())).isEqualTo("opened true");
        assertThat(elsewhere("node", path())).isEqualTo("opened true");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a deleted lock file may stay while it is open")
    void theLogIsLockedEachTimeItIsOpened() throws IOException {
        try (DataDirectory directory = open(path())) {
            directory.openLog().close();
            try (LogStorage log = directory.openLog()) {
                assertThat(log.lastIndex()).isZero();
                Files.delete(path().resolve("lock"));
                assertThat(elsewhere("node", path())).contains("is in use by another process");
            }
        }
    }

    @Test
    void theLogIsNotOpenedTwice() {
        try (DataDirectory directory = open(path());
                LogStorage log = directory.openLog()) {
            assertThatThrownBy(directory::openLog).hasMessageContaining("is in use by this process");
            log.append(Entries.entries(1, 3, 1));
            log.sync();
        }
    }

    /** An interrupt closes the channel of a file that its thread uses. */
    @Test
    void aLogWhoseThreadWasInterruptedCanBeOpenedAgain() {
        try (DataDirectory directory = open(path())) {
            LogStorage log = directory.openLog();
            log.append(Entries.entries(1, 3, 1));
            log.sync();
            log.append(Entries.entries(4, 3, 1));
            log.sync();
            Thread.currentThread().interrupt();
            assertThatThrownBy(log::idle).isInstanceOf(StorageException.class);
            assertThat(Thread.interrupted()).isTrue();
            log.close();
            try (LogStorage again = directory.openLog()) {
                assertThat(again.lastIndex()).isEqualTo(6);
            }
        }
    }
}
