package io.balsa.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The servers of a benchmark, and what is done at them. */
@Tag("slow")
@Tag("full")
class ClusterTest {
    @TempDir
    private Path directory;

    @Test
    void eachOperationSucceeds() throws Exception {
        try (CoordinationNode node = CoordinationNode.builder("n1")
                        .member("n1", "127.0.0.1:0")
                        .inMemory()
                        .start();
                Session session = node.openSession()) {
            for (Operation operation : Operation.values()) {
                assertThat(operation.start(session, "name")).as("%s", operation).succeedsWithin(TestTimeouts.DEFAULT);
            }
        }
    }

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
        assertThatThrownBy(() -> ServerCluster.start(directory)).hasMessageContaining("use './balsa bench'");
    }
}
