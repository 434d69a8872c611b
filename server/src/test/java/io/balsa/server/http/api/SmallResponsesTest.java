package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import io.balsa.server.http.Api;
import io.balsa.server.http.Monitoring;
import io.balsa.server.http.Resource;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.internal.assembly.CoordinationNodeAccess;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.StateClient;
import io.balsa.testrules.TestTimeouts;
import java.lang.reflect.Proxy;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request with a small response does not wait for the memory of the largest possible one. */
@Timeout(TestTimeouts.TEST_SECONDS)
class SmallResponsesTest {
    private static final String READ = "{\"then\":[{\"get\":\"k\"}]}";

    private final CoordinationNode node = OneNode.builder().start();
    private Monitoring port;
    private HttpApiClient http;

    @BeforeEach
    void openThePort(@TempDir Path directory) {
        node.awaitReady(JarProcess.PATIENCE);
        port = HttpPorts.open(node, directory);
        http = HttpApiClient.of(port.addresses().get(0));
    }

    @AfterEach
    void stop() {
        port.close();
        node.close();
    }

    private void leaveFree(long kib) {
        MemoryShare responses = CoordinationNodeAccess.running(node).memory().share(MemoryBudget.Use.RESPONSES);
        responses.charge(responses.limitBytes() - (kib << 10));
    }

    private int put(String value, String more) {
        return http.send("PUT", "/v1/key?name=k", "{\"value\":\"" + value + "\"" + more + "}")
                .status();
    }

    @Test
    void smallValuesAreReadAndCompared() {
        assertThat(put("small", "")).isEqualTo(200);
        leaveFree(512);
        assertThat(http.get("/v1/key?name=k").get("value")).isEqualTo("small");
        assertThat(put("other", ",\"expectAbsent\":true")).isEqualTo(409);
        assertThat(put("other", ",\"expectRevision\":1")).isEqualTo(409);
        assertThat(http.send("POST", "/v1/transaction", READ).status()).isEqualTo(200);
    }

    @Test
    void anOperatorDecidesAboutASaga() {
        leaveFree(512);
        assertThat(http.send("POST", "/v1/saga?name=a&id=b", "{\"decision\":\"retry\"}")
                        .status())
                .isEqualTo(404);
    }

    @Test
    @Tag("slow")
    void largeValuesStillNeedCapacity() {
        assertThat(put("x".repeat(1 << 20), "")).isEqualTo(200);
        leaveFree(512);
        assertThat(Stream.of(
                        http.sendLater("GET", "/v1/key?name=k", ""),
                        http.sendLater("PUT", "/v1/key?name=k", "{\"value\":\"\",\"expectAbsent\":true}"),
                        http.sendLater("POST", "/v1/transaction", READ)))
                .allSatisfy(response ->
                        assertThat((String) response.join().get("error")).contains("memory for responses"));
    }

    @Test
    void aValueThatGrowsDuringItsReadNeedsCapacity(@TempDir Path directory) {
        Api.Served get = (Api.Served) HttpValues.ROUTES.get(0);
        Resource growing = (client, request) -> get.resource().answer(growingBeforeEachCall(client), request);
        Api.Route route = new Api.Served(get.method(), get.path(), false, get.inputs(), growing);
        try (Monitoring other = HttpPorts.open(directory, new Api(List.of(route), Set.of()))) {
            other.show(node);
            HttpApiClient reader = HttpApiClient.of(other.addresses().get(0));
            assertThat(put("small", "")).isEqualTo(200);
            leaveFree(512);
            assertThat((String) reader.get("/v1/key?name=k").get("error")).contains("memory for responses");
        }
    }

    private StateClient growingBeforeEachCall(StateClient client) {
        return (StateClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StateClient.class}, (proxy, method, arguments) -> {
                    client.keyValues().put("k", "x".repeat(1 << 20));
                    return method.invoke(client, arguments);
                });
    }

    @ParameterizedTest
    @CsvSource({"0, 512", "1, 512", "16, 3072"})
    void aWatchListsFewInstances(int instances, int freeKib) {
        for (int i = 0; i < instances; i++) {
            assertThat(http.send("PUT", "/v1/service?name=s&id=" + i, "{\"address\":\"h\",\"port\":1,\"ttl\":\"1h\"}")
                            .status())
                    .isEqualTo(200);
        }
        leaveFree(freeKib);
        try (Stream<String> lines = http.exchange(
                        http.request("GET", "/v1/watch/services?name=s", ""), HttpResponse.BodyHandlers.ofLines())
                .body()) {
            String list =
                    lines.filter(line -> line.startsWith("data: ")).findFirst().orElseThrow();
            assertThat(list.split("\"address\"", -1)).hasSize(instances + 1);
        }
    }
}
