package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.http.ApiException;
import io.balsa.server.http.EventStream;
import io.balsa.server.http.Monitoring;
import io.balsa.server.json.JsonWriter;
import io.balsa.server.json.KeyJson;
import io.balsa.server.json.ServiceJson;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The lists with which watches begin are streamed in pages, and are the same as a list that is made whole. */
@Timeout(TestTimeouts.TEST_SECONDS)
class ListingTest {
    private static CoordinationNode node;
    private static Monitoring port;
    private static StateClient client;
    private static HttpApiClient http;

    @BeforeAll
    static void startANode(@TempDir Path directory) {
        node = OneNode.builder().start();
        node.awaitReady(JarProcess.PATIENCE);
        port = HttpPorts.open(node, directory);
        client = node.withoutSession(SessionOptions.defaults());
        http = HttpApiClient.of(port.addresses().get(0));
    }

    @AfterAll
    static void stopTheNode() {
        client.close();
        port.close();
        node.close();
    }

    /** Without the revision of the list, which any entry of the log moves. */
    private static String arrayOfFirstEvent(String path) {
        try (Stream<String> lines = http.exchange(http.request("GET", path, ""), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            String data =
                    lines.filter(line -> line.startsWith("data: ")).findFirst().orElseThrow();
            return data.substring(data.indexOf('['));
        }
    }

    @Test
    void keysOfAnySizeAreListedAsByAWatchOfTheLibrary() {
        Random random = new Random(41);
        for (int i = 0; i < 150; i++) {
            byte[] value = new byte[random.nextInt(1 << random.nextInt(17))];
            if (random.nextBoolean()) {
                random.nextBytes(value);
            }
            client.keyValues().put("sizes/" + i, value);
        }
        CompletableFuture<KeyChanges> whole = new CompletableFuture<>();
        KeyWatch watch = client.keyValues().watch(KeyRange.of("sizes/"), whole::complete);
        String expected = JsonWriter.write(KeyJson.of(whole.join(), false));
        watch.close();
        assertThat(arrayOfFirstEvent("/v1/watch/keys?prefix=sizes/"))
                .isEqualTo(expected.substring(expected.indexOf('[')));
    }

    /** Each byte of these keys takes three in the request line. */
    @Test
    void foldersAndWatchesHaveTheLongestKeys() {
        String prefix = "é".repeat((int) StateLimit.KEY_BYTES.value() / 2 - 1);
        List.of("a/", "b/", "cc").forEach(end -> client.keyValues().put(prefix + end, "secret"));
        String encoded = URLEncoder.encode(prefix, StandardCharsets.UTF_8);
        String level = "/v1/keys?limit=1&prefix=" + encoded + "&delimiter=";

        assertThat(http.get(level + "/").get("last")).isEqualTo(prefix + "a/");
        assertThat(http.get(level + "/&after=" + encoded + "a/").get("folders")).isEqualTo(List.of(prefix + "b/"));
        assertThat(http.get(level + encoded + "dd&after=" + encoded + "a/").get("last"))
                .isEqualTo(prefix + "b/");
        assertThat(http.get(level + encoded + "ddd").status()).isEqualTo(400);
        assertThat(arrayOfFirstEvent("/v1/watch/keys?keysOnly=true&prefix=" + encoded))
                .contains(prefix + "cc")
                .doesNotContain("secret");
    }

    @Test
    void instancesBeyondOneResponseOfTheClusterAreListedWhole() {
        for (int i = 0; i < 101; i++) {
            ServiceInstance instance = new ServiceInstance(
                    "large", "i" + i, "h", 1, Map.of("m", "x".repeat(40_000)), "", ServiceStatus.HEALTHY);
            client.registerServiceAsync(instance, Duration.ofHours(1)).join();
        }
        List<Map<String, Object>> all = client.services("large", ReadConsistency.LINEARIZABLE).services().stream()
                .map(ServiceJson::of)
                .toList();
        assertThat(arrayOfFirstEvent("/v1/watch/services?name=large").equals(JsonWriter.write(all) + "}"))
                .isTrue();
        String first = http.exchange(
                        http.request("GET", "/v1/services?name=large", ""), HttpResponse.BodyHandlers.ofString())
                .body();
        String end = ",\"more\":true,\"last\":\"large/" + all.get(99).get("id") + "\"}\n";
        assertThat(first.equals("{\"services\":" + JsonWriter.write(all.subList(0, 100)) + end))
                .isTrue();
    }

    @Test
    void prometheusGetsAllTargetsOrAnError() {
        Map<String, String> metadata = Map.of("m", "x".repeat(60_000));
        int fitting = PrometheusPage.MAX_BYTES / 60_200;
        IntConsumer register = i -> client.registerServiceAsync(
                        ServiceInstance.of("scraped", "i" + i, "h", 1).withMetadata(metadata), Duration.ofHours(1))
                .join();
        Supplier<HttpResponse<String>> targets = () -> http.exchange(
                http.request("GET", "/v1/services/prometheus?name=scraped", ""), HttpResponse.BodyHandlers.ofString());
        IntStream.range(0, fitting).forEach(register);
        assertThat(targets.get().body().split("\"targets\"", -1).length - 1).isEqualTo(fitting);

        register.accept(fitting);
        HttpResponse<String> rejected = targets.get();
        assertThat(rejected.statusCode()).isEqualTo(400);
        assertThat(rejected.body()).contains("limit of 4 MiB", "'name'");
    }

    @Test
    void aListShowsOneRevisionWhileItsKeysChange() {
        assertThat(listThreeKeys("one/", () -> {
                    client.keyValues().put("one/c", "new");
                    client.keyValues().delete("one/b");
                }))
                .containsExactly("old", "old", "old");
    }

    @Test
    void aListOutlastsTheHistoryWhileItsKeysAreUnchanged() {
        assertThat(listThreeKeys("quiet/", ListingTest::overflowTheHistory)).containsExactly("old", "old", "old");
    }

    @Test
    void aListFailsRatherThanMixRevisions() {
        assertThatThrownBy(() -> listThreeKeys("written/", () -> {
                    client.keyValues().put("written/c", "new");
                    overflowTheHistory();
                }))
                .isInstanceOf(ApiException.class);
        assertThatThrownBy(() -> listThreeKeys("deleted/", () -> {
                    client.keyValues().delete("deleted/c");
                    overflowTheHistory();
                }))
                .isInstanceOf(ApiException.class);
    }

    private static void overflowTheHistory() {
        for (long mib = 0; mib <= (StateLimit.KEY_CHANGE_BYTES.value() >> 20) + 1; mib++) {
            client.keyValues().put("other", new byte[1 << 20]);
        }
    }

    /** @param meanwhile runs when the list has chosen its revision */
    private static List<Object> listThreeKeys(String prefix, Runnable meanwhile) {
        Stream.of("a", "b", "c").forEach(key -> client.keyValues().put(prefix + key, "old"));
        Values values = new Values(new ArrayList<>(), meanwhile);
        new KeyListing(client.keyValues(), KeyRange.of(prefix), values).send(KeyChanges.Kind.FIRST_STATE);
        return values.listed();
    }

    /** Collects the values of a list. */
    private record Values(List<Object> listed, Runnable meanwhile) implements EventStream, EventStream.PagedEvent {
        @Override
        public PagedEvent sendInPages(String id, String kind, Map<String, ?> fields, String arrayName) {
            meanwhile.run();
            return this;
        }

        @Override
        public void add(List<?> items, boolean isLast) {
            items.forEach(item -> listed.add(((Map<?, ?>) item).get("value")));
        }

        @Override
        public boolean isBegun() {
            return !listed.isEmpty();
        }

        @Override
        public <T> T withCapacity(long bytes, Supplier<T> work) {
            return work.get();
        }

        @Override
        public void fail(Throwable cause) {}

        @Override
        public Optional<String> lastEventId() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Runnable> admit(long bytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> whenReady(long bytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void send(String id, String kind, Map<String, ?> data) {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void aFilterFindsAnInstanceBeyondTheFirstPage() {
        for (int i = 100; i <= 210; i++) {
            client.registerServiceAsync(
                            ServiceInstance.of("filtered", "i" + i, "h", 1).withVersion("v" + i), Duration.ofHours(1))
                    .join();
        }
        assertThat((List<?>) http.get("/v1/services?name=filtered&version=v210").get("services"))
                .hasSize(1);
    }
}
