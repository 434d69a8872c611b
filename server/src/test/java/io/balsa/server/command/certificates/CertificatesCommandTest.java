package io.balsa.server.command.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code certificates create}, and commands that use its files. */
@Timeout(TestTimeouts.TEST_SECONDS)
class CertificatesCommandTest {
    @TempDir
    private Path temporary;

    private Path file(String name) {
        return temporary.resolve("certificates").resolve(name);
    }

    private Cli.Result create(String... arguments) {
        List<String> command = new ArrayList<>(List.of("certificates", "create", "--directory"));
        command.add(temporary.resolve("certificates").toString());
        command.addAll(List.of(arguments));
        return Cli.run(command);
    }

    private List<String> tls(String client) {
        return List.of(
                "--tls-authority", file("authority.pem").toString(),
                "--tls-certificate", file(client + ".pem").toString(),
                "--tls-key", file(client + "-key.pem").toString());
    }

    private static Cli.Result run(List<String> command, List<String> options) {
        return Cli.run(with(command, options));
    }

    private static List<String> with(List<String> command, List<String> options) {
        return Stream.concat(command.stream(), options.stream()).toList();
    }

    @Test
    void aClusterAndItsClientsUseTheFiles() {
        create("n1").succeeded();
        try (CoordinationNode node = OneNode.builder()
                .tls(TlsOptions.of(file("n1.pem"), file("n1-key.pem"), file("authority.pem")))
                .start()) {
            node.awaitReady(JarProcess.PATIENCE);
            List<String> address = List.of("--cluster", node.clientAddress());
            for (List<String> command :
                    List.of(List.of("kv", "put", "greeting", "hello"), List.of("status"), List.of("member", "list"))) {
                run(with(command, address), tls("client")).succeeded();
            }
            // A busy machine may need more than a second for the first answer.
            await().atMost(JarProcess.PATIENCE).untilAsserted(() -> {
                Cli.Result plain = run(List.of("kv", "get", "greeting", "--timeout", "1s"), address);
                assertThat(plain.exitCode()).isEqualTo(ExitCode.NOT_APPLIED.code());
                assertThat(plain.err()).contains("this port takes only TLS", "--tls-authority");
            });
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void onlyTheOwnerMayReadTheKeys() throws IOException {
        create("n1=n1.example,10.0.0.7", "n2=n2.example").succeeded();
        try (Stream<Path> files = Files.list(temporary.resolve("certificates"))) {
            assertThat(files).hasSize(8).allSatisfy(file -> assertThat(
                            PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo(file.toString().endsWith("-key.pem") ? "rw-------" : "rw-r--r--"));
        }
    }

    @Test
    void laterNodesGetCertificatesOfTheSameAuthorityAndNoFileIsOverwritten() throws IOException {
        create("n1");
        byte[] authority = Files.readAllBytes(file("authority.pem"));
        byte[] first = Files.readAllBytes(file("n1.pem"));
        Cli.Result again = create("n4=n4.example", "n1");
        assertThat(again.exitCode()).isEqualTo(ExitCode.USAGE.code());
        assertThat(again.err()).contains("n1.pem exists, and is not overwritten");
        assertThat(file("n4.pem")).doesNotExist();
        assertThat(create("n4=n4.example", "--client", "web", "--output", "json")
                        .json())
                .containsEntry("nodes", List.of("n4"))
                .containsEntry("clients", List.of("web"));
        assertThat(file("authority.pem")).hasBinaryContent(authority);
        assertThat(file("n1.pem")).hasBinaryContent(first);
    }
}
