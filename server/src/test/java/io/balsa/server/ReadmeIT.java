package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.Repository;
import io.balsa.statemachine.internal.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs README's programs, and the script that draws its diagram. */
class ReadmeIT {
    private static final String NODE_ADDRESSES = "localhost:7201,localhost:7202,localhost:7203";
    private static final String TRIAL_ADDRESS = "localhost:7111";

    @TempDir
    private Path directory;

    @Test
    void theQuickStartHoldsALockWithOnlyTheJarWhileTheFirstNodeIsStopped() throws Exception {
        String program = javaBlockWith("class FirstLock");
        assertThat(program).contains(NODE_ADDRESSES);
        try (LocalCluster cluster = LocalCluster.start(3)) {
            cluster.stop(cluster.ids().getFirst());
            assertThat(outputOf("FirstLock.java", program.replace(NODE_ADDRESSES, cluster.clientAddresses())))
                    .containsPattern("^I hold token \\d+\\.");
        }
    }

    @Test
    void theBankKeepsItsStateOverARestart() throws Exception {
        String program = javaBlockWith(TRIAL_ADDRESS).replace(TRIAL_ADDRESS, "localhost:" + LocalPorts.free());
        assertThat(outputOf("Bank.java", program)).isEqualToIgnoringNewLines("500");
        assertThat(outputOf("Bank.java", program)).isEqualToIgnoringNewLines("1000");
    }

    private static String javaBlockWith(String text) throws IOException {
        return Stream.of(Files.readString(Repository.file("README.md")).split("```"))
                .filter(block -> block.startsWith("java") && block.contains(text))
                .findFirst()
                .orElseThrow()
                .substring("java".length());
    }

    private String outputOf(String file, String program) throws IOException {
        Path source = Files.writeString(directory.resolve(file), program);
        try (JarProcess process = JarProcess.startSource(directory, source)) {
            Cli.Result result = process.awaitEnd();
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(result.err()).as("Java's warnings").doesNotContain("WARNING:");
            return result.out();
        }
    }

    @Test
    void theDiagramMatchesItsScript() throws Exception {
        Path drawn = directory.resolve("deployments.svg");
        Process script = new ProcessBuilder(
                        Repository.file("scripts/draw-deployments").toString())
                .redirectOutput(drawn.toFile())
                .start();
        assertThat(script.waitFor()).isZero();
        assertThat(Repository.file("docs/images/deployments.svg")).hasSameBinaryContentAs(drawn);
    }
}
