package io.balsa.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.assembly.LocalPorts;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.node.NodePlace;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.Browser;
import io.balsa.server.support.Cli;
import io.balsa.server.support.EventReader;
import io.balsa.server.support.Host;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.RawConnection;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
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

/**
 * A node with a cluster key behind nginx, in the configuration that is shipped. A second copy of its server listens in
 * plain text and adds a token, for the clients of the tests that have neither TLS nor a user.
 */
@Tag("full")
class ReverseProxyIT {
    private static final String NAME = "balsa.test";

    private final HostAndPort proxy = new HostAndPort("127.0.0.1", LocalPorts.free());
    private final int tlsPort = LocalPorts.free();
    private final HttpApiClient api = new HttpApiClient(
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(), "http://" + proxy + "/balsa");

    @TempDir
    private Path directory;

    private Path key;
    private String token;
    private ServedNode node;
    private Process nginx;

    @BeforeEach
    void start() throws IOException {
        Host.requireCommand("nginx");
        Host.requireCommand("curl");
        key = directory.resolve("cluster.key");
        Cli.run("key", "create", key.toString()).succeeded();
        Files.writeString(
                directory.resolve("balsa-public.pem"),
                Cli.run("key", "public", key.toString()).succeeded());
        Cli.run("certificates", "create", "--directory=" + directory, NAME + "=127.0.0.1")
                .succeeded();
        Path config = new NodePlace()
                .configure(
                        "shop",
                        directory.resolve("n1"),
                        "http: {endpoints: [\"127.0.0.1:0\"], allowed_hosts: [" + NAME + "]}");
        node = ServedNode.start(Files.writeString(
                config, Files.readString(config).replace("id: shop", "id: shop, key: '" + key + "'")));
        balsa("user", "add", "ops", "--certificate", "--role=admin").succeeded();
        token = balsa("user", "token", "ops").succeeded().strip();
        String shipped = String.join("\n", Repository.lines("deploy/nginx/balsa.conf"))
                .replace("127.0.0.1:7301", node.http().toString())
                .replace("/etc/nginx", directory.toString())
                .replace("balsa.example.com", NAME);
        String site = shipped.replace("listen 443", "listen 127.0.0.1:" + tlsPort)
                + shipped.substring(shipped.indexOf("\nserver {"))
                        .replace("listen 443 ssl", "listen " + proxy)
                        .replace(
                                "client_max_body_size",
                                "proxy_set_header Authorization 'Bearer " + token + "'; client_max_body_size");
        Files.writeString(
                directory.resolve("nginx.conf"),
                """
                daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
                http {
                    access_log off; client_body_temp_path body; proxy_temp_path proxy;
                    fastcgi_temp_path other; uwsgi_temp_path other; scgi_temp_path other;
                    %s
                }
                """
                        .formatted(site));
        nginx = new ProcessBuilder(
                        "sh",
                        "-c",
                        "PATH=$PATH:/usr/sbin exec nginx -e stderr -p \"$0\" -c nginx.conf",
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("nginx.log").toFile())
                .start();
        await().atMost(JarProcess.PATIENCE)
                .failFast(() -> assertThat(nginx.isAlive())
                        .as(Files.readString(directory.resolve("nginx.log")))
                        .isTrue())
                .ignoreExceptions()
                .until(() -> statusLine(NAME).startsWith("HTTP/1.1 200"));
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (nginx != null) {
            nginx.destroyForcibly().waitFor();
        }
        if (node != null) {
            node.close();
        }
    }

    private Cli.Result balsa(String... arguments) {
        return node.run(Stream.concat(Stream.of(arguments), Stream.of("--cluster-key=" + key, "--timeout=1m"))
                .toArray(String[]::new));
    }

    private String statusOverTls(String authorization) {
        return Host.run(List.of(
                        "curl",
                        "-qsS",
                        "--noproxy",
                        "*",
                        "--cacert",
                        directory.resolve("authority.pem").toString(),
                        "-o",
                        "/dev/null",
                        "-w",
                        "%{http_code}",
                        "-H",
                        "Authorization:" + authorization,
                        "https://127.0.0.1:" + tlsPort + "/balsa/v1/locks"))
                .output();
    }

    @Test
    void aClientOfTheProxyNeedsAUserAlsoWhileTheClusterHasNone() {
        assertThat(statusOverTls("Bearer " + token)).isEqualTo("200");
        assertThat(statusOverTls("")).isEqualTo("401");
        balsa("user", "remove", "ops", "--yes").succeeded();
        assertThat(statusOverTls("")).isIn("401", "403");
    }

    private String statusLine(String host) {
        try (RawConnection connection = RawConnection.to(proxy)) {
            connection.send("GET /balsa/v1/status HTTP/1.1\r\nHost: " + host + "\r\n\r\n");
            return connection.line();
        }
    }

    @Test
    void theApiAndItsWatchesWorkAndOtherNamesAreRejected() {
        assertThat(statusLine("other.test")).startsWith("HTTP/1.1 421");
        try (EventReader watch = EventReader.open(api, "/v1/watch/keys?prefix=small", "")) {
            watch.next();
            assertThat(api.send("PUT", "/v1/key?name=small%2Fa", "{\"value\":\"1\"}")
                            .status())
                    .isEqualTo(200);
            assertThat(watch.next().toString()).contains("small/a");
        }
        String largest = "{\"value\":\"" + "x".repeat(1 << 20) + "\"}";
        assertThat(api.send("PUT", "/v1/key?name=large", largest).status()).isEqualTo(200);
    }

    @Test
    void aRequestMayNameThreeOfTheLongestKeys() {
        String stem = URLEncoder.encode("题".repeat(682), UTF_8);
        assertThat(api.send("PUT", "/v1/key?name=" + stem + "cc", "{\"value\":\"found\"}")
                        .status())
                .isEqualTo(200);
        String page = "/v1/keys?from=" + stem + "aa&after=" + stem + "bb&before=" + stem + "dd";
        assertThat(api.send("GET", page, "").json().toString()).contains("found");
    }

    /** Over plain HTTP, a browser sends only its origin. */
    @Test
    void onlyAPageOfTheConfiguredNameCanWrite() {
        String host = NAME + ":" + proxy.port();
        Map.of(host, "200", "other.test", "403").forEach((page, status) -> {
            try (RawConnection connection = RawConnection.to(proxy)) {
                connection.send("PUT /balsa/v1/key?name=a HTTP/1.1\r\nHost: " + host + "\r\nOrigin: http://" + page
                        + "\r\nContent-Type: application/json\r\nContent-Length: 13\r\n\r\n{\"value\":\"1\"}");
                assertThat(connection.line()).startsWith("HTTP/1.1 " + status);
            }
        });
    }

    @Test
    void theConsoleReadsAndWritesUnderThePrefix() {
        balsa("kv", "put", "greeting", "hello").succeeded();
        try (Browser browser = Browser.start(directory)) {
            browser.resize(1280, 8_000);
            browser.visit("http://" + proxy + "/balsa");
            browser.navigate("#to-keys");
            browser.click("#keys", "greeting");
            browser.awaitText("#key-summary", text -> text.contains("Revision"));
            browser.click("#key", "Edit");
            browser.fill("#key-text", "changed");
            browser.click("#key", "Save");
            await().atMost(JarProcess.PATIENCE)
                    .until(() -> balsa("kv", "get", "greeting").out().equals("changed\n"));
        }
    }
}
