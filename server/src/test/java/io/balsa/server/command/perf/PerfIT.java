package io.balsa.server.command.perf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.base.ExitCode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.server.support.ThreeNodes;
import io.balsa.statemachine.node.CoordinationNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa perf} measures a cluster, and leaves it as it was. Whether it reaches its rate depends on the machine. */
class PerfIT {
    @TempDir
    private Path folder;

    private CoordinationNode node;
    private List<String> before;

    @BeforeEach
    void startANode() {
        node = OneNode.builder().start();
        ThreeNodes.awaitLeader(node);
        run("kv put balsa-perf/read other").succeeded();
        before = contents("");
    }

    @AfterEach
    void stopTheNode() {
        node.close();
    }

    private List<String> arguments(String line) {
        return List.of((line + " --timeout 1m --cluster " + node.clientAddress()).split(" "));
    }

    private Cli.Result run(String line) {
        return Cli.run(arguments(line));
    }

    private List<String> contents(String user) {
        return Stream.of("kv export", "lock list", "service list")
                .map(list -> run(list + user).succeeded())
                .toList();
    }

    private JarProcess start(String operation) {
        return JarProcess.start(folder, arguments("perf --clients 1 --duration 1h --operations " + operation));
    }

    private static void awaitProgress(JarProcess perf) {
        await().atMost(JarProcess.PATIENCE).until(() -> perf.err().contains(" done, "));
    }

    @Test
    void permissionsForItsPrefixAreEnough() throws IOException {
        Path password = Files.writeString(folder.resolve("password"), "a long secret");
        String root = " --user root --password-file " + password;
        String user = " --user perf --password-file " + password;
        run("user add root --role admin --new-password-file " + password).succeeded();
        run("role add perf --write balsa-perf/ --lock balsa-perf/ --register balsa-perf/" + root)
                .succeeded();
        run("user add perf --role perf --new-password-file " + password + root).succeeded();

        Cli.Result result = run("perf --duration 2s --clients 2 --output json" + user);

        Map<String, Object> json = result.json();
        assertThat(json).containsEntry("passed", result.exitCode() == 0);
        assertThat(json.get("operations"))
                .asInstanceOf(MAP)
                .containsOnlyKeys("lock", "put", "read", "register")
                .allSatisfy((name, figures) -> assertThat(figures)
                        .asInstanceOf(MAP)
                        .containsEntry("failed", 0)
                        .doesNotContainEntry("p50Millis", null));
        assertThat(result.out()).contains("\"id\":\"n1\",\"leader\":true");
        assertThat(contents(root)).isEqualTo(before);
        assertThat(run("perf --prefix other/" + user).exitCode()).isEqualTo(ExitCode.DENIED.code());
    }

    @Test
    void theLoadAndTheNodesFiguresUseMutualTls() {
        Cli.run(List.of("certificates", "create", "--directory=" + folder.resolve("tls"), "n1=127.0.0.1"))
                .succeeded();
        node.close();
        node = OneNode.builder()
                .tls(TlsOptions.of(pem("n1"), pem("n1-key"), pem("authority")))
                .start();
        ThreeNodes.awaitLeader(node);

        Cli.Result result = run("perf --duration 200ms --clients 2 --operations lock --output json --tls-ca "
                + pem("authority") + " --tls-certificate " + pem("client") + " --tls-key " + pem("client-key"));

        assertThat(result.out())
                .contains("\"failed\":0", "\"id\":\"n1\",\"leader\":true")
                .containsPattern("\"completed\":[1-9]");
    }

    private Path pem(String name) {
        return folder.resolve("tls/" + name + ".pem");
    }

    @Test
    void aRateThatIsNotReachedFails() {
        Cli.Result result = run("perf --operations lock --rate 1000000 --duration 1ms --clients 1");

        assertThat(result.exitCode()).isEqualTo(ExitCode.CHECK_FAILED.code());
        assertThat(result.err()).containsPattern("lock: reached \\d+ of 1000000 per second");
    }

    @Test
    void invalidOptionsAreNamed() {
        for (String option :
                List.of("--rate=0", "--clients=257", "--duration=0s", "--operations=,", "--operations=x")) {
            Cli.Result result = run("perf " + option);
            assertThat(result.exitCode()).as(option).isEqualTo(ExitCode.USAGE.code());
            assertThat(result.err()).contains(option.substring(0, option.indexOf('=')));
        }
    }

    @Test
    void aStoppedRunReportsAndCleansUp() {
        try (JarProcess perf = start("register,put")) {
            awaitProgress(perf);
            Cli.Result result = perf.terminate();
            assertThat(result.exitCode()).isEqualTo(143);
            assertThat(result.out()).contains("n1 (leader)");
        }
        assertThat(contents("")).isEqualTo(before);
    }

    @Test
    @Tag("full")
    void aKilledRunLeavesNothing() {
        try (JarProcess perf = start("register,lock,put,read")) {
            awaitProgress(perf);
            assertThat(contents("")).isNotEqualTo(before);
            perf.kill();
        }
        await().atMost(JarProcess.PATIENCE).until(() -> contents("").equals(before));
    }
}
