package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.tls.InsecureMode;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.http.PortPolicy.Content;
import io.balsa.server.node.NodePlace;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Cli;
import io.balsa.server.support.Host;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP port of a node whose only setting for security is a cluster key. */
class HttpClusterKeyTest {
    @TempDir
    private Path directory;

    @Test
    @Tag("slow")
    void aClientNeedsACertificateOrAUser() throws IOException {
        Host.requireSuccess("curl is not installed", "curl", "--version");
        String key = directory.resolve("cluster.pem").toString();
        Cli.run("key", "create", key).succeeded();
        Cli.run("key", "client", key, "shop", "--file=" + directory.resolve("shop.pem"))
                .succeeded();
        Files.writeString(
                directory.resolve("public.pem"), Cli.run("key", "public", key).succeeded());
        Path config = new NodePlace()
                .configure(
                        "c", directory.resolve("n1"), "http: {endpoints: ['127.0.0.1:0'], allowed_hosts: [192.0.2.7]}");
        Files.writeString(config, Files.readString(config).replace("cluster: {", "cluster: {key: '" + key + "', "));
        try (ServedNode node = ServedNode.start(config);
                StateClient application = node.node().withoutSession(SessionOptions.defaults())) {
            application.keyValues().put("k", "its-value");
            String plain = "http://" + node.http();
            String https = "https://" + node.http();
            String read = "/v1/key?name=k";
            assertThat(curl(https + read, "--cert", "shop.pem")).contains("its-value");
            assertThat(curl(plain + "/livez")).contains("live");
            assertThat(curl(plain + "/metrics")).contains("balsa_state_size_bytes");
            assertEachScraperGetsMetrics(https + "/metrics");
            for (String port : List.of(plain, https)) {
                assertThat(curl(port + read)).contains("unauthenticated", "balsa user add");
            }

            application.users().add("alice", Optional.of("secret"), Set.of(Users.ADMIN), false);
            for (String port : List.of(plain, https)) {
                assertThat(curl(port + read, "--user", "alice:secret")).contains("its-value");
            }
            assertEachScraperGetsMetrics(https + "/metrics");
            // The certificate has the allowed hosts. The connection still goes to loopback.
            String port = node.http().toString().replaceFirst(".*:", ":");
            assertThat(curl("https://192.0.2.7" + port + "/livez", "--connect-to", "::127.0.0.1:"))
                    .contains("live");
        }
    }

    private void assertEachScraperGetsMetrics(String url) throws IOException {
        for (String output : List.of(
                curl(url), curl(url, "--cert", "shop.pem"), curl(url, "--header", "Authorization: Bearer revoked"))) {
            assertThat(output).contains("balsa_state_size_bytes");
        }
    }

    private String curl(String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("curl", "-sS", "--max-time", "60", "--noproxy", "*", "--cacert", "public.pem"));
        command.addAll(List.of(arguments));
        Process curl = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        return new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void plainTextFromOtherHostsEndsWithTheLastStepOfAMove() {
        Optional<TlsOptions> key = Optional.of(TlsOptions.clusterKey(directory.resolve("cluster.pem")));
        for (InsecureMode step : List.of(InsecureMode.ACCEPT_TLS, InsecureMode.DIAL_TLS)) {
            PortPolicy moving = new PortPolicy(key, false, Optional.of(step));
            assertThat(moving.allows(Protection.NONE, Content.VALUES)).isTrue();
            assertThat(moving.needsUser(Protection.NONE)).isFalse();
        }
        PortPolicy closed = new PortPolicy(key, false, Optional.empty());
        assertThat(Content.values())
                .filteredOn(content -> closed.allows(Protection.NONE, content))
                .containsExactly(Content.NUMBERS);
    }

    @Test
    void httpsOpensTheMetricsOnlyWherePlainTextDoes() {
        Optional<TlsOptions> key = Optional.of(TlsOptions.clusterKey(directory.resolve("cluster.pem")));
        assertThat(new PortPolicy(key, false, Optional.empty()).showsNumbersToAll())
                .isTrue();
        assertThat(List.of(
                        PortPolicy.PLAIN,
                        new PortPolicy(key, true, Optional.empty()),
                        new PortPolicy(key, false, Optional.of(InsecureMode.DIAL_TLS))))
                .noneMatch(PortPolicy::showsNumbersToAll);
    }
}
