package io.balsa.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.network.tls.ClusterKey;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings that take the path of a secret get the secret itself, or a pipe. */
@Timeout(value = TestTimeouts.TEST_SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SecretFilesTest {
    private final String pem = ClusterKey.create();
    private final String base64 = Base64.getEncoder().encodeToString(pem.getBytes(UTF_8));
    private final List<Process> writers = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void endWriters() {
        writers.forEach(Process::destroyForcibly);
    }

    private static void assertHidden(Cli.Result result, String secret) {
        assertThat(result.exitCode()).isIn(ExitCode.USAGE.code(), ExitCode.CONFIGURATION.code());
        assertThat(result.out() + result.err())
                .doesNotContain("\tat ")
                .doesNotContain(secret.lines()
                        .filter(line -> !line.startsWith("-----"))
                        .map(line -> line.substring(0, Math.min(line.length(), 24)))
                        .filter(line -> line.length() > 6)
                        .toList());
    }

    private static Cli.Result run(String line, String secret) {
        return Cli.run(Stream.of(line.split(" ", -1))
                .map(word ->
                        word.replace("SECRET", secret).replace("NOWHERE", "--cluster=127.0.0.1:" + LocalPorts.free()))
                .toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kv get a NOWHERE --cluster-key SECRET",
                "health NOWHERE --cluster-key=SECRET",
                "kv get a NOWHERE --tls-ca SECRET",
                "kv get a NOWHERE --tls-ca a.pem --tls-certificate b.pem --tls-key SECRET",
                "kv get a NOWHERE --tls-ca a.pem --tls-certificate SECRET --tls-key b.pem",
                "kv get a NOWHERE SECRET",
                "key public SECRET",
                "key public -- SECRET",
                "key client SECRET shop",
                "backup inspect a.backup --key-file SECRET"
            })
    void noCommandQuotesAKey(String line) {
        for (String secret : List.of(pem, base64, "0a".repeat(32))) {
            assertHidden(run(line, secret), secret);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kv get a NOWHERE --user alice --password-file SECRET",
                "kv get a NOWHERE --token-file SECRET",
                "user add alice NOWHERE --new-password-file SECRET"
            })
    void noCommandQuotesAPassword(String line) {
        for (String secret : List.of("hunter2.txt", "$hunter2", "~hunter/2", "hunter/two", "hunter\0two")) {
            Cli.Result result = run(line, secret);
            assertHidden(result, secret);
            assertThat(result.err()).contains("-file").doesNotContain("hunter");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster.key: \"SECRET\"",
                "tls: {certificate: \"SECRET\", key: \"SECRET\", authority: \"SECRET\"}",
                "encryption: {key: \"file:SECRET\"}"
            })
    void noConfigurationQuotesAKey(String setting) throws IOException {
        for (String secret : List.of(pem, base64)) {
            Path config = Files.writeString(
                    folder.resolve("balsa.yaml"),
                    "cluster.id: c\nnode: {id: n1, data_directory: '" + folder.resolve("data") + "'}\n"
                            + "nodes: [{id: n1, address: 127.0.0.1, port: " + LocalPorts.free() + "}]\n"
                            + setting.replace("SECRET", secret.replace("\n", "\\n")));
            Cli.Result result = Cli.run("serve", "--config", config.toString());
            assertHidden(result, secret);
            assertThat(result.err()).contains(" file");
        }
    }

    /** Like the pipe of {@code <(cat FILE)}, it yields its content once. */
    private Path pipe(Path file) throws IOException, InterruptedException {
        Path pipe = folder.resolve("pipe-" + writers.size());
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        writers.add(new ProcessBuilder("cp", file.toString(), pipe.toString()).start());
        return pipe;
    }

    @Test
    @Tag("slow")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs mkfifo")
    void aClusterKeyMayBeAPipe() throws Exception {
        Path key = Files.writeString(folder.resolve("cluster.key"), pem);
        try (CoordinationNode node =
                OneNode.builder().tls(TlsOptions.clusterKey(pipe(key))).start()) {
            node.awaitReady(TestTimeouts.DEFAULT);
            for (String line : List.of("health", "status", "kv put a b", "backup save " + folder.resolve("backup"))) {
                run(
                                line + " --timeout=1m --cluster=" + node.clientAddress() + " --cluster-key SECRET",
                                pipe(key).toString())
                        .succeeded();
            }
        }
        assertThat(run(
                                "key public SECRET",
                                pipe(Files.createFile(folder.resolve("empty"))).toString())
                        .err())
                .contains("is empty; if it is a pipe");
    }

    @Test
    @Tag("slow")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs mkfifo")
    void eachTlsFileMayBeAPipe() throws Exception {
        Cli.run("certificates", "create", "--directory", folder.toString(), "n1=127.0.0.1")
                .succeeded();
        Path authority = folder.resolve("authority.pem");
        TlsOptions tls = TlsOptions.of(folder.resolve("n1.pem"), folder.resolve("n1-key.pem"), authority);
        try (CoordinationNode node = OneNode.builder().tls(tls).start()) {
            node.awaitReady(TestTimeouts.DEFAULT);
            Cli.runAt(
                            node.clientAddress(),
                            "health",
                            "--timeout=1m",
                            "--tls-ca=" + pipe(authority),
                            "--tls-certificate=" + pipe(folder.resolve("client.pem")),
                            "--tls-key=" + pipe(folder.resolve("client-key.pem")))
                    .succeeded();
        }
    }
}
