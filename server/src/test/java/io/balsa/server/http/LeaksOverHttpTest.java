package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.tls.TlsOptions;
import io.balsa.server.config.MonitoringConfig;
import io.balsa.server.http.api.HttpApi;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who sees the name of a lock that a client waits for. */
@Tag("slow")
class LeaksOverHttpTest {
    private static final String LOCK = "jobs/\rmerger-with-acme";
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final Map<String, String> TOKENS = new HashMap<>();
    private static final List<ClientIdentity> CHECKED = new CopyOnWriteArrayList<>();
    private static final List<Session> SESSIONS = new ArrayList<>();

    private static CoordinationNode node;
    private static StateClient application;
    private static Monitoring withoutTls;

    /** The port of a node with TLS files, which takes each client for one of another host. */
    private static Monitoring remote;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = OneNode.builder().start();
        node.awaitReady(JarProcess.PATIENCE);
        SESSIONS.addAll(List.of(node.openSession(), node.openSession()));
        for (Session session : SESSIONS) {
            Object unused = session.locks()
                    .acquireAsync(
                            LockRequest.exclusive(LOCK, Duration.ofMinutes(5)).waiting(Duration.ofMinutes(5)));
        }
        application = node.withoutSession(SessionOptions.defaults());
        addUser("root", Grant.administer());
        addUser("reader", new Grant(Right.READ, ""));
        addUser("locker", new Grant(Right.LOCK, ""));
        addUser("writer", new Grant(Right.WRITE, ""));
        addUser("registrar", new Grant(Right.REGISTER, ""));
        addUser("shop", new Grant(Right.READ, "shop/"));
        addUser("jobs", new Grant(Right.LOCK, "jobs/"));
        MonitoringConfig config = MonitoringConfig.of(List.of(new HostAndPort("127.0.0.1", 0)), Duration.ofMillis(1));
        withoutTls = Monitoring.open(config, directory, HttpApi.API, Optional.empty());
        withoutTls.show(node);
        Optional<TlsOptions> tls = Optional.of(TlsOptions.trusting(directory.resolve("authority.pem")));
        remote = new Monitoring(
                config,
                directory,
                HttpApi.API,
                new PortPolicy(tls, false, Optional.empty()),
                TlsContext::open,
                List.of(),
                address -> false);
        remote.show(node, new Users(client -> {
            CHECKED.add(client);
            return CoordinationNodeAccess.running(node).user(client);
        }));
        await().atMost(JarProcess.PATIENCE)
                .until(() -> send(withoutTls, "root", "GET /metrics").body().contains("acme"));
    }

    private static void addUser(String name, Grant grant) {
        var users = application.users();
        users.addRole(name, List.of(grant));
        users.add(name, Optional.empty(), Set.of(name), true);
        TOKENS.put(name, users.addToken(name, Optional.empty()).text());
    }

    @AfterAll
    static void stopTheNode() {
        withoutTls.close();
        remote.close();
        SESSIONS.forEach(Session::close);
        application.close();
        node.close();
    }

    private static HttpResponse<String> send(Monitoring port, String user, String route) {
        String[] headers =
                user.isEmpty() ? new String[0] : new String[] {"Authorization", "Bearer " + TOKENS.get(user)};
        HttpApiClient api =
                new HttpApiClient(CLIENT, "http://" + port.addresses().get(0), headers);
        String[] parts = route.split(" ", -1);
        return api.exchange(api.request(parts[0], parts[1], ""), HttpResponse.BodyHandlers.ofString());
    }

    @ParameterizedTest
    @CsvSource({"root,true", "reader,true", "locker,true", "writer,false", "registrar,false", "shop,false", "jobs,false"
    })
    void metricsNameLocksOnlyToAUserWhoMayListThemAll(String user, boolean mayList) {
        assertThat(send(withoutTls, user, "GET /v1/locks").statusCode()).isEqualTo(mayList ? 200 : 403);
        String metrics = send(withoutTls, user, "GET /metrics").body();
        assertThat(metrics.contains("acme")).isEqualTo(mayList);
        assertThat(metrics)
                .containsOnlyOnce("# TYPE balsa_state_lock_wait_seconds")
                .containsPattern("\nbalsa_state_lock_wait_seconds\\{[^}]*} [1-9]");
    }

    @ParameterizedTest
    @CsvSource({"''", "root"})
    void plainTextFromAnotherHostGetsOnlyProbesAndMetricsWithoutNames(String user) {
        assertThat(send(remote, user, "GET /livez").statusCode()).isEqualTo(200);
        await().atMost(JarProcess.PATIENCE)
                .until(() -> send(remote, user, "GET /readyz").statusCode() == 200);
        assertThat(send(remote, user, "GET /metrics").body())
                .contains("balsa_state_lock_wait_seconds{", "balsa_state_size_bytes{")
                .doesNotContain("acme");
        List<String> fixed = List.of("GET /", "GET /console.js", "GET /v1/user", "GET /v1/openapi.json");
        assertThat(fixed).allSatisfy(route -> assertNeedsTls(send(remote, user, route)));
        assertThat(HttpApi.API.routes())
                .allSatisfy(route -> assertNeedsTls(
                        send(remote, user, route.method() + " " + route.path() + requiredOf(route.inputs()))));
        assertThat(CHECKED).as("the credentials that were checked").isEmpty();
    }

    private static String requiredOf(Inputs inputs) {
        return "?"
                + String.join(
                        "&",
                        inputs.parameters().stream()
                                .filter(Inputs.Parameter::isRequired)
                                .map(parameter -> parameter.name() + "=x")
                                .toList());
    }

    private static void assertNeedsTls(HttpResponse<String> response) {
        assertThat(response.statusCode()).isEqualTo(403);
        assertThat(response.body()).contains("\"code\":\"needs_tls\"");
    }

    @Test
    void aNodeWithoutTlsGivesItsMetricsOnlyToUsers() {
        assertThat(send(withoutTls, "", "GET /metrics").statusCode()).isEqualTo(401);
    }
}
