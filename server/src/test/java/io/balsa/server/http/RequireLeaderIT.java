package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.support.FaultyNetwork;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.RawConnection;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each watch and list, on nodes that are cut off and on those that go on. */
// A read from a connection can't be interrupted.
@Timeout(value = TestTimeouts.TEST_SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RequireLeaderIT {
    private static final String EVENT_SOURCE = "Accept: text/event-stream\r\n";
    private static final String WORKER = "w1";

    private static Path home;
    private static JarCluster cluster;
    private static FaultyNetwork network;

    private final List<RawConnection> connections = new ArrayList<>();
    private final List<JarProcess> commands = new ArrayList<>();

    @BeforeAll
    static void startTheCluster(@TempDir Path directory) {
        home = directory;
        cluster = JarCluster.of(directory, 3);
        cluster.listWorker(WORKER);
        cluster.serveHttp();
        network = cluster.behindFaultyNetwork();
        cluster.startAll();
    }

    @AfterAll
    static void stopTheCluster() {
        cluster.close();
    }

    @AfterEach
    void heal() {
        connections.forEach(RawConnection::close);
        commands.forEach(JarProcess::close);
        healTheNetwork();
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower", "worker"})
    void onlyTheNodeThatIsCutOffEndsItsWatches(String role) {
        String leader = cluster.awaitLeader();
        List<String> followers = cluster.ids().stream()
                .filter(id -> !id.equals(leader) && !id.equals(WORKER))
                .toList();
        String lonely = Map.of("leader", leader, "follower", followers.get(0), "worker", WORKER)
                .get(role);
        String connected = followers.get(1);
        List<Watch> watches = new ArrayList<>();
        for (String path : List.of("key?name=", "keys?prefix=", "lock?name=", "services?name=")) {
            watches.add(new Watch(path + role, lonely, connected));
        }
        if (role.equals("follower")) {
            commands.add(startWatch(lonely, "kv", role));
            commands.add(startWatch(lonely, "service", role));
        }

        for (String other : cluster.ids()) {
            network.cut(lonely, other);
            network.cut(other, lonely);
        }
        for (Watch watch : watches) {
            assertThat(watch.plain.rest()).contains("event: error", "has had no leader", "\"code\":\"unavailable\"");
            assertReconnects(watch.eventSource.rest());
            assertThat(open(lonely, watch.path, "").rest())
                    .startsWith("HTTP/1.1 503 ")
                    .contains("retry-after: 1", "node " + lonely + " has had no leader");
            String again = open(lonely, watch.path, watch.resuming()).rest();
            assertReconnects(again);
            assertThat(again).startsWith("HTTP/1.1 200 ").contains("\nid: " + watch.lastId + "\n");
        }

        HttpApiClient cutOff = HttpApiClient.of(cluster.httpAddress(lonely));
        for (String list : List.of("/v1/keys?prefix=", "/v1/keys?delimiter=/&prefix=", "/v1/services?name=")) {
            assertThat(cutOff.get(list + role).status()).isEqualTo(503);
            assertThat(cutOff.get(list + role + "&consistency=local").status()).isEqualTo(200);
        }

        HttpApiClient majority = HttpApiClient.of(cluster.httpAddress(connected));
        change(majority, "PUT", "key?name=" + role, "{\"value\":\"changed\"}");
        change(majority, "POST", "lock?name=" + role, "{\"ttl\":\"1h\",\"data\":\"changed\"}");
        change(majority, "PUT", "service?id=1&name=" + role, "{\"address\":\"changed\",\"ttl\":\"1h\"}");
        for (Watch watch : watches) {
            assertNextIsTheChange(watch.elsewhere);
            assertNextIsTheChange(open(connected, watch.path, watch.resuming()));
        }
        // A command has learned the other nodes' addresses, and moves to them.
        commands.forEach(command -> command.awaitLine(line -> line.contains("changed")));

        healTheNetwork();
        for (Watch watch : watches) {
            assertNextIsTheChange(watch.optedOut);
            assertNextIsTheChange(open(lonely, watch.path, watch.resuming()));
        }
    }

    @Test
    void aCommandTellsItsUserWhileItReachesNoLeader() {
        commands.add(startWatch(WORKER, "kv", "outage"));
        commands.add(startWatch(WORKER, "service", "outage"));
        cluster.ids().forEach(from -> cluster.ids().forEach(to -> network.cut(from, to)));
        commands.forEach(command -> await().until(() -> command.err().contains("no leader has responded")));
        healTheNetwork();
        commands.forEach(command -> await().until(() -> command.err().contains("a leader responds again")));
    }

    private static JarProcess startWatch(String node, String kind, String name) {
        JarProcess command = JarProcess.start(
                home,
                List.of(kind, "watch", name, "--output=json", "--timeout=1m", "--cluster=" + cluster.address(node)));
        command.awaitLine(line -> line.contains("\"list\""));
        return command;
    }

    @Test
    void aListHasTheWritesThatAnotherNodeHasAcknowledged() {
        HttpApiClient leader = HttpApiClient.of(cluster.httpAddress(cluster.awaitLeader()));
        HttpApiClient worker = HttpApiClient.of(cluster.httpAddress(WORKER));
        for (int i = 1; i <= 20; i++) {
            change(leader, "PUT", "key?name=listed/" + i + "/k", "{\"value\":\"v\"}");
            assertThat((List<?>)
                            worker.get("/v1/keys?prefix=listed/&delimiter=/").get("folders"))
                    .hasSize(i);
            change(leader, "PUT", "service?name=listed&id=" + i, "{\"address\":\"a\",\"ttl\":\"1h\"}");
            assertThat((List<?>) worker.get("/v1/services?name=listed").get("services"))
                    .hasSize(i);
        }
    }

    @Test
    void theParameterIsTrueOrFalse() {
        assertThat(open(WORKER, "key?name=a&requireLeader=yes", "").rest())
                .startsWith("HTTP/1.1 400 ")
                .contains("'requireLeader' must be true or false");
    }

    /** The streams of one path, each after its first event. */
    private final class Watch {
        final String path;
        final RawConnection plain;
        final RawConnection eventSource;
        final RawConnection optedOut;
        final RawConnection elsewhere;
        final String lastId;

        Watch(String path, String lonely, String connected) {
            this.path = path;
            plain = open(lonely, path, "");
            eventSource = open(lonely, path, EVENT_SOURCE);
            optedOut = open(lonely, path + "&requireLeader=false", "");
            elsewhere = open(connected, path, "");
            lastId = next(eventSource).get("id");
            List.of(plain, optedOut, elsewhere).forEach(RequireLeaderIT::next);
        }

        String resuming() {
            return EVENT_SOURCE + "Last-Event-ID: " + lastId + "\r\n";
        }
    }

    private static void healTheNetwork() {
        network.heal();
        for (String id : cluster.ids()) {
            HttpApiClient node = HttpApiClient.of(cluster.httpAddress(id));
            await().until(() -> node.get("/v1/leaders").get("leaderlessMillis") == null);
        }
    }

    private static void change(HttpApiClient client, String method, String path, String body) {
        HttpApiClient.Answer response = client.send(method, "/v1/" + path, body);
        assertThat(response.status()).as("%s", response).isEqualTo(200);
    }

    private RawConnection open(String node, String path, String headers) {
        RawConnection connection = RawConnection.to(HostAndPort.parse(cluster.httpAddress(node)));
        connections.add(connection);
        connection.send(
                "GET /v1/watch/" + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers + "\r\n");
        return connection;
    }

    private static Map<String, String> next(RawConnection stream) {
        Map<String, String> fields = new LinkedHashMap<>();
        while (true) {
            String line = stream.line();
            if (line.isEmpty() && fields.containsKey("data")) {
                return fields;
            }
            String[] field = line.split(": ", 2);
            fields.put(field[0], field[field.length - 1]);
            assertThat(fields).doesNotContainKey("retry");
        }
    }

    private static void assertNextIsTheChange(RawConnection stream) {
        Map<String, String> event = next(stream);
        assertThat(event.get("event")).isIn("key", "changes", "lock", "registered");
        assertThat(event.get("data")).contains("changed");
    }

    private static void assertReconnects(String response) {
        assertThat(response)
                .contains("has had no leader")
                .doesNotContain("event: error")
                .endsWith("\nretry: 1000\n\n\r\n0\r\n\r\n");
    }
}
