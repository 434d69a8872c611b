package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.CapClient;
import io.balsa.discovery.backend.RegistryBackend;
import io.balsa.server.node.NodePlace;
import io.balsa.server.node.ServedNode;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The lists of the HTTP port on a node whose services with the prefixes b and d have the strategy ap. */
@Tag("slow")
class MergedServicesTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final List<String> ALL = new ArrayList<>();

    @AutoClose
    private static ServedNode node;

    private static HttpApiClient root;
    private static HttpApiClient reader;

    @BeforeAll
    static void register(@TempDir Path directory) {
        node = new NodePlace()
                .start(
                        "shop",
                        directory.resolve("n1"),
                        "monitoring: {metrics: {endpoints: [\"127.0.0.1:0\"]}}",
                        "cap: {services: {b: ap, d: ap}, availability: {degradation: {auto_degradation: false}}}");
        try (StateClient log = node.node().withoutSession(SessionOptions.defaults());
                CapClient cap = CapClient.connect(node.node().clientAddress(), JarProcess.PATIENCE)) {
            RegistryBackend available = cap.registry(HOUR);
            List<CompletableFuture<?>> registered = new ArrayList<>();
            for (String name : List.of("a", "b", "c", "d")) {
                for (int id = 100; id < 100 + HttpApi.MOST + 10; id++) {
                    ServiceInstance instance = ServiceInstance.of(name, Integer.toString(id), "127.0.0.1", 80)
                            .withStatus(id == 205 ? ServiceStatus.UNHEALTHY : ServiceStatus.HEALTHY);
                    // A registration over HTTP goes to the log, whatever the strategy.
                    boolean isInLog = name.equals("a") || name.equals("c") || (name.equals("d") && id % 2 == 0);
                    registered.add(isInLog ? log.registerServiceAsync(instance, HOUR) : available.register(instance));
                    ALL.add(name + "/" + id);
                }
            }
            registered.add(log.registerServiceAsync(ServiceInstance.of("b", "150", "127.0.0.1", 81), HOUR));
            registered.forEach(CompletableFuture::join);

            Users users = log.users();
            users.add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
            users.addRole("readers", List.of(new Grant(Right.READ, "d")));
            users.add("reader", Optional.empty(), Set.of("readers"), false);
            root = with(users.addToken("root", Optional.empty()).text());
            reader = with(users.addToken("reader", Optional.empty()).text());
        }
    }

    private static HttpApiClient with(String token) {
        return new HttpApiClient(
                HttpClient.newHttpClient(), "http://" + node.http(), "Authorization", "Bearer " + token);
    }

    private static List<Map<?, ?>> list(HttpApiClient client, String query) {
        List<Map<?, ?>> found = new ArrayList<>();
        for (Object after = ""; after != null; ) {
            HttpApiClient.Answer page = client.get("/v1/services?" + query + "&after=" + HttpApiClient.encoded(after));
            assertThat(page.status()).as(page.toString()).isEqualTo(200);
            ((List<?>) page.get("services")).forEach(service -> found.add((Map<?, ?>) service));
            after = page.get("last");
        }
        return found;
    }

    @ParameterizedTest
    @CsvSource({
        "prefix=,                           .*",
        "prefix=b,                          b/.*",
        "prefix=c,                          c/.*",
        "name=b,                            b/.*",
        "name=b&consistency=linearizable,   b/.*",
        "name=d,                            d/.*",
        "name=d&id=201,                     d/201",
        "unhealthyOnly=true,                ./205",
        "name=b&healthyOnly=true,           b/(?!205).*"
    })
    void thePagesHaveEachInstanceOnceAndInOrder(String query, String expected) {
        assertThat(list(root, query))
                .map(service -> service.get("name") + "/" + service.get("id"))
                .isEqualTo(ALL.stream().filter(each -> each.matches(expected)).toList());
    }

    @Test
    void anInstanceThatBothHaveIsTheOneThatItsClientsSee() {
        assertThat(list(root, "name=b&id=150")).singleElement().satisfies(service -> {
            assertThat(service.get("port")).isEqualTo(80);
            assertThat(service.get("registrationIndex")).isEqualTo(0);
        });
    }

    @Test
    void prometheusGetsThemToo() {
        String targets = root.exchange(
                        root.request("GET", "/v1/services/prometheus", ""), HttpResponse.BodyHandlers.ofString())
                .body();
        assertThat(targets.split("\"targets\"", -1)).hasSize(ALL.size() + 1);
    }

    @Test
    void theyNeedThePermissionToReadTheirService() {
        assertThat(list(reader, "name=d")).hasSize(HttpApi.MOST + 10);
        for (String path : List.of("?name=b", "?prefix=b", "?name=b&unhealthyOnly=true", "/prometheus?name=b")) {
            assertThat(reader.get("/v1/services" + path).status()).as(path).isEqualTo(403);
        }
    }
}
