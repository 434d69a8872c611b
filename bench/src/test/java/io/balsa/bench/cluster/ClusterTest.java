package io.balsa.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The servers of a benchmark. */
@Tag("slow")
@Tag("full")
class ClusterTest {
    @TempDir
    private Path directory;

    @Test
    void aServerEndsWhenNobodyHoldsTheOtherEndOfItsInput() throws Exception {
        ServerProcess server = ServerProcess.start(List.of("sleep", "600"), directory.resolve("log"));
        List<ProcessHandle> processes = await().until(server::processes, started -> !started.isEmpty());
        server.close();
        assertThat(processes).noneMatch(ProcessHandle::isAlive);
    }

    @Test
    void withoutAJarItIsSaidWhatIsMissing() {
        System.setProperty(
                ServerCluster.JAR_PROPERTY, directory.resolve("none.jar").toString());
        assertThatThrownBy(() -> ServerCluster.start(directory))
                .hasMessageContaining("there is no jar of the server at")
                .hasMessageContaining("build it");
        System.clearProperty(ServerCluster.JAR_PROPERTY);
    }
}
