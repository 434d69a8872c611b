package io.balsa.server.soak;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.support.Cli;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The clients of the HTTP port. Each request goes to any node, also to one that is down. */
final class HttpLoad {
    private static final Duration WATCH_TIME = ofSeconds(20);

    private final JarCluster cluster;
    private final Clients clients;
    private final Ledger ledger;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    HttpLoad(JarCluster cluster, Clients clients, Ledger ledger) {
        this.cluster = cluster;
        this.clients = clients;
        this.ledger = ledger;
    }

    void start() {
        clients.start(
                "http small values",
                ofMillis(150),
                random -> write(random, "http/small/" + random.nextInt(200), random.nextInt(2_000)));
        clients.start(
                "http large values",
                ofSeconds(3),
                random -> write(random, "http/large/" + random.nextInt(3), random.nextInt(100_000, 1_000_000)));
        clients.start("http transactions", ofSeconds(1), this::transact);
        clients.start("http lock", ofMillis(500), this::lock);
        clients.start(
                "http lists",
                ofSeconds(2),
                random -> send(random, "GET", "/v1/keys?prefix=small/&limit=1000&valueBytes=2000", ""));
        clients.start("http fast watch", ofMillis(500), random -> watch(random, "small/", Duration.ZERO));
        clients.start("http slow watch", ofMillis(500), random -> watch(random, "large/", ofMillis(250)));
        clients.start("http stalled", ofSeconds(2), this::stall);
    }

    private void write(Random random, String key, int bytes) throws IOException {
        ledger.check(
                key, (String) send(random, "GET", "/v1/key?name=" + key, "").getOrDefault("value", ""));
        String value = ledger.begin(key, bytes);
        send(random, "PUT", "/v1/key?name=" + key, "{\"value\":\"" + value + "\"}");
        ledger.acknowledge(key, value);
    }

    private void transact(Random random) throws IOException {
        String read = (random.nextInt(8) == 0 ? "large/" : "small/") + random.nextInt(JavaLoad.LARGE_KEYS);
        send(
                random,
                "POST",
                "/v1/transaction",
                "{\"then\":[{\"add\":1,\"counter\":\"transactions\"},{\"get\":\"" + read + "\"}]}");
    }

    /** Leaves some locks to expire. */
    private void lock(Random random) throws IOException {
        Object lease = send(
                        random, "POST", "/v1/lock?name=lock/" + random.nextInt(2), "{\"ttl\":\"1s\",\"wait\":\"2s\"}")
                .get("lease");
        if (lease != null && random.nextInt(10) > 0) {
            send(random, "DELETE", "/v1/lock?lease=" + HttpApiClient.encoded(lease), "");
        }
    }

    /** @throws IOException if the node is down, or rejects the request for now */
    private Map<String, Object> send(Random random, String method, String path, String body) throws IOException {
        HttpApiClient node = new HttpApiClient(http, "http://" + anyNode(random));
        HttpResponse<String> response;
        try {
            response = node.exchange(node.request(method, path, body), HttpResponse.BodyHandlers.ofString());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        if (List.of(429, 503, 504).contains(response.statusCode())) {
            throw new IOException(response.statusCode() + " " + response.body().strip());
        }
        assertThat(response.statusCode())
                .as("%s %s: %.300s", method, path, response.body())
                .isIn(200, 404, 409);
        return Cli.parseJson(response.body());
    }

    private void watch(Random random, String prefix, Duration pausePerRead) throws IOException {
        try (Socket socket = request(anyNode(random), get("/v1/watch/keys?prefix=" + prefix))) {
            byte[] buffer = new byte[32 << 10];
            long endNanos = System.nanoTime() + WATCH_TIME.toNanos();
            while (System.nanoTime() < endNanos) {
                if (socket.getInputStream().read(buffer) < 0) {
                    // A node may disconnect a client that falls behind, which then connects again.
                    return;
                }
                clients.hold(pausePerRead);
            }
        } catch (SocketTimeoutException e) {
            // There was no event, for example during an election.
        }
    }

    /** Clients that read nothing of large responses, and clients that stop in the middle of a large request. */
    private void stall(Random random) throws IOException {
        String node = anyNode(random);
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 4; i++) {
                sockets.add(request(node, get("/v1/watch/keys?prefix=large/")));
                sockets.add(request(node, get("/v1/key?name=large/" + i).repeat(4)));
                sockets.add(request(
                        node,
                        "PUT /v1/key?name=stalled HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\n"
                                + "Content-Length: 1000000\r\n\r\n{\"value\":\"" + "x".repeat(20_000)));
            }
            clients.hold(ofSeconds(random.nextInt(5, 25)));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static String get(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
    }

    private static Socket request(String node, String text) throws IOException {
        HostAndPort address = HostAndPort.parse(node);
        Socket socket = new Socket();
        try {
            // Otherwise the kernel would take whole responses in place of a slow client.
            socket.setReceiveBufferSize(32 << 10);
            socket.setSoTimeout(5_000);
            socket.connect(new InetSocketAddress(address.host(), address.port()), 5_000);
            socket.getOutputStream().write(text.getBytes(US_ASCII));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private String anyNode(Random random) {
        return cluster.httpAddress(
                cluster.ids().get(random.nextInt(cluster.ids().size())));
    }
}
