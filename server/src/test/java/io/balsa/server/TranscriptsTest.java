package io.balsa.server;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Transcript;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Commands and HTTP requests with their answers, as scripts in {@code src/test/resources/scripts}. {@link Transcript} describes their
 * format. Each is played at a node of its own: {@code <node>} is its address, and at {@code <unused>} nothing listens.
 */
@Timeout(TestTimeouts.TEST_SECONDS)
class TranscriptsTest {
    private static final Path SCRIPTS =
            Path.of(System.getProperty("basedir", ""), "src", "test", "resources", "scripts");

    static List<String> scripts() throws IOException {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void eachCommandHasItsOutput(String name, @TempDir Path directory) {
        try (ServedNode node = ServedNode.alone(directory)) {
            // The node is ready before it has completed its copy of the maps.
            node.run("health", "--wait", "1m").succeeded();
            String address = node.node().clientAddress();
            new Transcript(
                            new BalsaShell(directory, address, node.http()),
                            Map.of("node", address, "unused", "127.0.0.1:" + LocalPorts.free()))
                    .play(SCRIPTS.resolve(name));
        }
    }
}
