package io.balsa.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with few modules of the JDK, and few open files. */
class SmallRuntimeIT {
    @TempDir
    private Path directory;

    private JarProcess serve(String modules) {
        return JarProcess.start(
                directory,
                Map.of("JDK_JAVA_OPTIONS", "--limit-modules=" + modules),
                List.of("sh", "-c", "ulimit -n 256 && exec \"$@\"", "sh"),
                List.of(
                        "serve",
                        "--dev",
                        "--data-directory=data",
                        "--client-port=0",
                        "--http-port=0",
                        "--output=json"));
    }

    @Test
    void aNodeServesClientsAndMetricsWithoutJavaManagement() throws IOException {
        try (JarProcess node = serve("java.logging,java.naming,java.net.http,java.xml,jdk.unsupported")) {
            Map<String, Object> ready = Cli.parseJson(node.awaitLine(line -> line.contains("\"ready\"")));
            try (Session first = Session.connect((String) ready.get("clientAddress"));
                    Session second = Session.connect((String) ready.get("clientAddress"));
                    InputStream metrics =
                            URI.create(ready.get("console") + "metrics").toURL().openStream()) {
                assertThat(first.id()).isNotEqualTo(second.id());
                assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("balsa_data_size")
                        .doesNotContain("jvm_memory");
            }
            assertThat(node.terminate().err()).contains("accepts 48 client connections", "ulimit -n");
        }
    }

    @Test
    void aMissingModuleIsNamed() {
        try (JarProcess node = serve("java.base")) {
            assertThat(node.awaitEnd().err())
                    .contains("jlink --add-modules java.logging,")
                    .doesNotContain("\tat ");
        }
    }
}
