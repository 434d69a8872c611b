package io.balsa.server.command.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command line without options may still get TLS or a user from its environment. */
class ClientVariablesIT {
    @TempDir
    private Path directory;

    private Cli.Result get(ServedNode node, Map<String, String> environment) {
        try (JarProcess process = JarProcess.start(
                directory,
                environment,
                List.of("kv", "get", "key", "--cluster", node.node().clientAddress()))) {
            return process.awaitEnd();
        }
    }

    @Test
    void doesNotIgnoreTheVariablesForTlsAndUsers() {
        Path certificates = directory.resolve("certificates");
        Cli.run("certificates", "create", "--directory=" + certificates, "n1").succeeded();
        try (ServedNode node = ServedNode.alone(directory)) {
            node.run("kv", "put", "key", "value").succeeded();
            assertThat(get(node, Map.of()).out().lines()).containsExactly("value");

            for (String variable : List.of("BALSA_TLS_AUTHORITY", "BALSA_TLS_CA")) {
                Cli.Result withTls = get(
                        node,
                        Map.of(variable, certificates.resolve("authority.pem").toString()));
                assertThat(withTls.exitCode()).isNotZero();
                assertThat(withTls.out()).isEmpty();
            }

            Cli.Result withoutName = get(node, Map.of("BALSA_PASSWORD", "secret"));
            assertThat(withoutName.err()).contains("BALSA_PASSWORD needs the name of the user");
            assertThat(withoutName.out()).isEmpty();
        }
    }
}
