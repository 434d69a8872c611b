package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRefusedException;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.server.support.RawConnection;
import io.balsa.statemachine.access.Demand;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.internal.node.permissions.NodeUser;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The port of a cluster with the users alice, who may do everything, and bob, who may do nothing. */
class HttpUsersTest {
    private static final AtomicInteger CHECKS = new AtomicInteger();

    private static final Api.Watched WATCH =
            new Api.Watched("/v1/watch", Inputs.NONE, (client, request, events) -> () -> {});

    private static CoordinationNode node;
    private static Monitoring port;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = OneNode.builder().start();
        node.awaitReady(JarProcess.PATIENCE);
        port = Monitoring.open(
                MonitoringConfig.of(List.of(new HostAndPort("127.0.0.1", 0)), Duration.ofSeconds(1)),
                directory,
                new Api(List.of(
                        new Api.Shown("/v1/page", Inputs.NONE, (shown, client, request) -> Page.json(Map.of())),
                        new Api.Served("PUT", "/v1/change", false, Inputs.NONE, (client, request) -> client.keyValues()
                                .putAsync("k", new byte[0])
                                .thenApply(revision -> Page.json(Map.of()))),
                        WATCH)),
                Optional.empty());
        port.show(node, new Users(HttpUsersTest::user));
    }

    @AfterAll
    static void stopTheNode() {
        port.close();
        node.close();
    }

    private static CompletableFuture<NodeUser> user(ClientIdentity client) {
        CHECKS.incrementAndGet();
        // On another thread, as the check of a password.
        return CompletableFuture.supplyAsync(() -> client.credentials()
                .map(shown -> {
                    if (shown.secret().equals("token of alice")
                            || shown.secret().equals("secret")) {
                        return new Named(shown.user().isEmpty() ? "alice" : shown.user());
                    }
                    if (shown.secret().equals("not now")) {
                        throw new ClientRefusedException("this node finds no leader", true);
                    }
                    throw new ClientRefusedException("the password or token is wrong");
                })
                .orElse(new Named("")));
    }

    private record Named(String name) implements NodeUser {
        /** Each user may do what needs no right. */
        @Override
        public void require(Demand demand) {
            if (name.isEmpty()) {
                throw new AccessDeniedException("log in for " + demand.operation());
            }
        }

        @Override
        public StateClient withoutSession(SessionOptions options) {
            if (name.equals("bob")) {
                throw new AccessDeniedException("'bob' has no right for the state");
            }
            return node.withoutSession(options);
        }

        @Override
        public Session openSession(SessionOptions options) {
            return node.openSession(options);
        }
    }

    private static HttpResponse<String> send(String route, String... headers) {
        String[] methodAndPath = route.split(" ", -1);
        HttpApiClient client = new HttpApiClient(
                HttpClient.newHttpClient(), "http://" + port.addresses().get(0), headers);
        return client.exchange(
                client.request(methodAndPath[0], methodAndPath[1], ""), HttpResponse.BodyHandlers.ofString());
    }

    private static String basic(String pair) {
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void onlyProbesAndTheFilesOfTheConsoleAreOpenToAClientWithoutCredentials() {
        assertThat(port.routes()).hasSizeGreaterThan(8).allSatisfy(route -> {
            if (route.equals("GET /livez") || route.equals("GET /readyz")) {
                // A busy node is not always ready within the time of a probe.
                await().atMost(JarProcess.PATIENCE).until(() -> send(route).statusCode() == 200);
            } else if (route.matches("GET /|GET /console.*")) {
                assertThat(send(route).statusCode()).isEqualTo(200);
            } else {
                HttpResponse<String> forConsole = send(route, "Balsa-Console", "true");
                assertThat(forConsole.statusCode()).isEqualTo(401);
                assertThat(forConsole.headers().allValues("www-authenticate"))
                        .containsExactly("Bearer realm=\"Balsa\"");
                HttpResponse<String> answer = send(route);
                assertThat(answer.statusCode()).isEqualTo(401);
                assertThat(answer.headers().allValues("www-authenticate"))
                        .containsExactly("Basic realm=\"Balsa\", charset=\"UTF-8\"", "Bearer realm=\"Balsa\"");
                assertThat(answer.body()).contains("\"code\":\"unauthenticated\"");
            }
        });
    }

    @Test
    void aUserHasTheRightsOfTheCluster() {
        assertThat(send("PUT /v1/change", "Authorization", basic("alice:secret"))
                        .statusCode())
                .isEqualTo(200);
        assertThat(send("GET /metrics", "Authorization", "Bearer token of alice")
                        .statusCode())
                .isEqualTo(200);
        HttpResponse<String> denied = send("PUT /v1/change", "Authorization", basic("bob:secret"));
        assertThat(denied.statusCode()).isEqualTo(403);
        assertThat(denied.body()).contains("'bob' has no right for the state");
    }

    @Test
    void wrongCredentialsAreRefused() {
        for (String header : List.of(basic("alice:wrong"), "Bearer wrong", "Basic ?", "Basic", "Digest x")) {
            HttpResponse<String> refused = send("GET /metrics", "Authorization", header);
            assertThat(refused.statusCode()).as(header).isEqualTo(401);
            assertThat(refused.body()).doesNotContain("secret");
        }
    }

    @Test
    void credentialsThatCannotBeCheckedNowAreNotWrong() {
        HttpResponse<String> answer = send("GET /metrics", "Authorization", "Bearer not now");
        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.body()).contains("\"code\":\"unavailable\"", "this node finds no leader");
        assertThat(answer.headers().firstValue("retry-after")).contains("1");
    }

    /** Watches may take all their places, and other requests are answered all the same. */
    @Test
    @Tag("case-87")
    void aLimitedNumberOfWatchesIsServed() {
        List<RawConnection> watches = new ArrayList<>();
        String watch = "GET /v1/watch HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer token of alice\r\n\r\n";
        try {
            for (int i = 0; i < Gate.MOST_WAITING; i++) {
                RawConnection connection = RawConnection.to(port.addresses().get(0));
                watches.add(connection);
                connection.send(watch);
            }
            assertThat(watches).allSatisfy(begun -> assertThat(begun.line()).isEqualTo("HTTP/1.1 200 OK"));
            assertThat(send("GET /v1/watch", "Authorization", "Bearer token of alice")
                            .statusCode())
                    .isEqualTo(503);
            assertThat(send("GET /v1/page", "Authorization", "Bearer token of alice")
                            .statusCode())
                    .isEqualTo(200);
        } finally {
            watches.forEach(RawConnection::close);
        }
    }

    /** A node closes before its port, and the first request of a user opens a client. */
    @Test
    void aClosedNodeIsUnavailableAndOtherFailuresAreInternal(@TempDir Path directory) {
        CoordinationNode closing = OneNode.builder().start();
        Api.Served broken = new Api.Served("PUT", "/v1/broken", false, Inputs.NONE, (client, request) -> {
            throw new IllegalStateException("the file is closed");
        });
        try (Monitoring own = Monitoring.open(
                MonitoringConfig.of(List.of(new HostAndPort("127.0.0.1", 0)), Duration.ofSeconds(1)),
                directory,
                new Api(List.of(broken)),
                Optional.empty())) {
            // Each request gets a new user.
            own.show(closing, new Users(CoordinationNodeAccess.running(closing)::user, Duration.ZERO));
            assertThat(statusOfPut(own, "/v1/broken")).isEqualTo("HTTP/1.1 500 Internal Server Error");

            closing.close();

            assertThat(statusOfPut(own, "/v1/broken")).isEqualTo("HTTP/1.1 503 Service Unavailable");
        } finally {
            closing.close();
        }
    }

    private static String statusOfPut(Monitoring at, String path) {
        try (RawConnection connection = RawConnection.to(at.addresses().get(0))) {
            connection.send("PUT " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n");
            return connection.line();
        }
    }

    /** It goes on while the node can't check the token. */
    @Test
    void aWatchEndsWhenItsTokenIsRevoked() {
        AtomicBoolean isRevoked = new AtomicBoolean();
        AtomicBoolean findsNoLeader = new AtomicBoolean(true);
        Gate gate = new Gate(PortPolicy.PLAIN);
        gate.open(new Users(
                client -> isRevoked.get()
                        ? CompletableFuture.failedFuture(
                                findsNoLeader.getAndSet(false)
                                        ? new ClientRefusedException("this node finds no leader", true)
                                        : new ClientRefusedException("the token was revoked"))
                        : user(client),
                Duration.ofMillis(1)));
        Pages pages =
                new Pages().addEvents("/v1/watch", Inputs.NONE, (call, events) -> gate.watch(call, events, WATCH));
        try (HttpPort quick = HttpPort.open(
                        List.of(new HostAndPort("127.0.0.1", 0)),
                        pages,
                        PortLimits.DEFAULT.withHeartbeat(Duration.ofMillis(10)),
                        Optional.empty());
                RawConnection watch = RawConnection.to(quick.addresses().get(0))) {
            watch.send("GET /v1/watch HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer token of alice\r\n\r\n");
            assertThat(watch.line()).isEqualTo("HTTP/1.1 200 OK");
            isRevoked.set(true);
            assertThat(watch.rest()).contains("event: error\ndata: {\"error\":\"the token was revoked\"");
        } finally {
            gate.close();
        }
    }

    @Test
    void credentialsAreNotCheckedForEachRequest() {
        String carol = basic("carol:secret");
        send("GET /metrics", "Authorization", carol);
        int checks = CHECKS.get();
        for (int i = 0; i < 5; i++) {
            send("GET /v1/page", "Authorization", carol);
        }
        assertThat(CHECKS.get()).isEqualTo(checks);
    }
}
