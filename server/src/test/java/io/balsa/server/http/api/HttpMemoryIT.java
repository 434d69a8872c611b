package io.balsa.server.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.json.JsonWriter;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarCluster;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.RawConnection;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.testrules.TestTimeouts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Many HTTP clients of large data at a node with a heap of 256 MiB. A bystander keeps its lock by renewals through the same port. */
@Timeout(600)
@Tag("full")
class HttpMemoryIT {
    private static final int MIB = 1 << 20;

    private static final ExecutorService READERS = Executors.newCachedThreadPool();
    private static final ScheduledExecutorService RENEWALS = Executors.newSingleThreadScheduledExecutor();
    private static final AtomicReference<Object> FAILED_RENEWAL = new AtomicReference<>();
    private static final AtomicLong RENEWED = new AtomicLong();

    private static JarCluster cluster;
    private static Session session;
    private static HttpApiClient http;
    private static String lease;

    private final List<RawConnection> stalled = new ArrayList<>();

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        cluster = JarCluster.of(directory, 1);
        cluster.runAsInstalled();
        cluster.startAll();
        session = Session.connect(
                cluster.addresses(),
                SessionOptions.builder()
                        .ttl(Duration.ofMinutes(1))
                        .requestTimeout(TestTimeouts.DEFAULT)
                        .build());
        http = HttpApiClient.of(cluster.httpAddress("n1"));
        lease = "/v1/lock?lease="
                + HttpApiClient.encoded(http.send("POST", "/v1/lock?name=bystander", "{\"ttl\":\"2m\"}")
                        .get("lease"));
        Future<?> unused = RENEWALS.scheduleWithFixedDelay(HttpMemoryIT::renew, 1, 1, TimeUnit.SECONDS);
    }

    /** A renewal may time out on a busy machine, but is never rejected. */
    private static void renew() {
        try {
            HttpApiClient.Answer answer = http.send("PUT", lease, "");
            if (answer.status() == 200) {
                RENEWED.incrementAndGet();
            } else if (answer.status() != 504 && !"unavailable".equals(answer.get("code"))) {
                FAILED_RENEWAL.compareAndSet(null, answer);
            }
        } catch (RuntimeException failure) {
            // An exception would cancel all later renewals. A connection may time out, or be closed just as it is
            // reused.
            if (!(failure.getCause() instanceof IOException)) {
                FAILED_RENEWAL.compareAndSet(null, failure);
            }
        }
    }

    @AfterEach
    void theNodeAndTheBystanderAreWell() {
        stalled.forEach(RawConnection::close);
        assertThat(cluster.node("n1").err()).doesNotContain("OutOfMemoryError", "OutOfDirectMemoryError");
        // The first of them may have been in flight already.
        long wanted = RENEWED.get() + 2;
        await("the lock is renewed again")
                .atMost(JarProcess.PATIENCE)
                .until(() -> RENEWED.get() >= wanted || FAILED_RENEWAL.get() != null);
        assertThat(FAILED_RENEWAL.get()).isNull();
    }

    @AfterAll
    static void stopTheNode() {
        RENEWALS.shutdownNow();
        READERS.shutdownNow();
        try {
            if (session != null) {
                session.close();
            }
        } finally {
            cluster.close();
        }
    }

    @Test
    void watchesThatStartTogetherAllGetTheirList() {
        for (int batch = 0; batch < 40; batch++) {
            IntStream.range(100 * batch, 100 * (batch + 1))
                    .mapToObj(i -> session.keyValues()
                            .putAsync("many/" + i, "x".repeat(1_000).getBytes(UTF_8)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        String watch = "/v1/watch/keys?prefix=many/";
        stall(20, watch);
        assertThat(results(start(100, () -> countInEvents(watch, 1, 'x', () -> {}))))
                // One more in each "exists".
                .containsOnly(4_000 * 1_001L);
    }

    @Test
    void listsOfLargeEscapedValuesPassStalledReaders() {
        for (int i = 0; i < 3; i++) {
            session.keyValues().put("escaped/" + i, new byte[MIB]);
        }
        String watch = "/v1/watch/keys?prefix=escaped/";
        stall(20, watch);
        assertThat(results(start(10, () -> untilWhole(() -> countInEvents(watch, 1, '\\', () -> {})))))
                .containsOnly(3L * MIB);
    }

    @Test
    void aLargeChangeReachesAllWatches() throws InterruptedException {
        CountDownLatch listed = new CountDownLatch(100);
        String watch = "/v1/watch/keys?prefix=changed/";
        stall(10, watch);
        List<CompletableFuture<Long>> counts = start(100, () -> {
            long count = countInEvents(watch, 2, 'z', listed::countDown);
            // A reader that was too slow finds the value in its next list.
            return count >= 0 ? count : untilWhole(() -> countInEvents(watch, 1, 'z', () -> {}));
        });
        listed.await();
        session.keyValues().put("changed/k", "z".repeat(MIB));
        assertThat(results(counts)).containsOnly((long) MIB);
    }

    @Test
    void largeRequestsAndResponsesAreServedOrRejected() {
        session.keyValues().put("read", new byte[MIB]);
        stall(100, "/v1/key?name=read");
        stall(30, "/v1/keys?prefix=read&valueBytes=" + MIB);
        String body = JsonWriter.write(Map.of("value", "y".repeat(MIB)));
        assertThat(results(start(60, () -> http.send("PUT", "/v1/key?name=written", body))))
                .anyMatch(answer -> answer.status() == 200)
                // A busy machine may also take too long to commit.
                .allMatch(answer -> List.of(200, 503, 504).contains(answer.status()));
        assertThat(http.get("/v1/status").status()).isEqualTo(200);
    }

    /** Sends requests whose responses are never read. */
    private void stall(int count, String path) {
        for (int i = 0; i < count; i++) {
            RawConnection connection = RawConnection.to(HostAndPort.parse(cluster.httpAddress("n1")));
            stalled.add(connection);
            connection.send("GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
        }
    }

    private static <T> List<CompletableFuture<T>> start(int count, Supplier<T> client) {
        return IntStream.range(0, count)
                .mapToObj(i -> CompletableFuture.supplyAsync(client, READERS))
                .toList();
    }

    private static <T> List<T> results(List<CompletableFuture<T>> clients) {
        return clients.stream().map(CompletableFuture::join).toList();
    }

    /** Reconnects as an {@code EventSource} does. On a busy machine, a reader of this test may itself stall for a second. */
    private static long untilWhole(Supplier<Long> watch) {
        long count = watch.get();
        while (count < 0) {
            count = watch.get();
        }
        return count;
    }

    /**
     * Counts a character in the first events of a watch, without holding them.
     *
     * @return -1 if the stream ends before
     */
    private static long countInEvents(String path, int events, char counted, Runnable afterFirst) {
        HttpResponse<InputStream> response =
                http.exchange(http.request("GET", path, ""), HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream stream = response.body()) {
            assertThat(response.statusCode()).isEqualTo(200);
            return count(stream, events, counted, afterFirst);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long count(InputStream stream, int events, char counted, Runnable afterFirst) {
        byte[] buffer = new byte[64 << 10];
        long count = 0;
        int seen = 0;
        byte previous = 0;
        try {
            for (int length = stream.read(buffer); length >= 0; length = stream.read(buffer)) {
                for (int i = 0; i < length; i++) {
                    count += buffer[i] == counted ? 1 : 0;
                    if (previous == '}' && buffer[i] == '\n') {
                        seen++;
                        if (seen == events) {
                            return count;
                        }
                        afterFirst.run();
                    }
                    previous = buffer[i];
                }
            }
            return -1;
        } catch (IOException disconnected) {
            return -1;
        }
    }
}
