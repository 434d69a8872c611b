package io.balsa.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.server.support.Host;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A real {@code kube-apiserver} and its etcd on loopback ports. Without controllers, it starts no pod. */
final class KubeApiServer implements AutoCloseable {
    private final List<Process> processes = new ArrayList<>();
    private final String token = UUID.randomUUID().toString();
    private final int port = LocalPorts.free();
    private final Path directory;

    KubeApiServer(Path directory) {
        this.directory = directory;
    }

    void start() throws IOException {
        List.of("etcd", "kube-apiserver", "kubectl").forEach(Host::requireCommand);
        // Keeps kubectl from reading the user's own configuration.
        Files.createFile(directory.resolve("kubeconfig"));
        Files.writeString(directory.resolve("tokens.csv"), token + ",admin,1,system:masters");
        String etcd = "http://127.0.0.1:" + LocalPorts.free();
        launch(
                "etcd",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + LocalPorts.free());
        launch(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--token-auth-file=tokens.csv",
                // The server generates apiserver.crt and apiserver.key there.
                "--cert-dir=.",
                "--service-account-issuer=https://issuer.test",
                "--service-account-key-file=apiserver.key",
                "--service-account-signing-key-file=apiserver.key");
        await().atMost(JarProcess.PATIENCE).pollInterval(Duration.ofSeconds(1)).until(() -> {
            assertThat(processes)
                    .as("%s", Files.readString(directory.resolve("log")))
                    .allMatch(Process::isAlive);
            return kubectl("get", "--raw=/readyz").exitCode() == 0;
        });
    }

    private void launch(String... command) throws IOException {
        processes.add(new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("log").toFile()))
                .start());
    }

    Host.Result kubectl(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "kubectl",
                "--kubeconfig=" + directory.resolve("kubeconfig"),
                "--cache-dir=" + directory.resolve("cache"),
                "--certificate-authority=" + directory.resolve("apiserver.crt"),
                "--server=https://127.0.0.1:" + port,
                "--token=" + token));
        command.addAll(List.of(arguments));
        return Host.run(command);
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
