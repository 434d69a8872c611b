package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.server.http.Monitoring;
import io.balsa.server.support.HttpApiClient;
import io.balsa.server.support.JarProcess;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.LockRequest;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.transaction.saga.Saga;
import io.balsa.transaction.saga.Sagas;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The filters and pages of the lists of locks, instances and sagas. */
@Tag("slow")
class HttpListsTest {
    /** More than one read of the state skips. */
    private static final int MANY = 10_300;

    private static final Duration HOUR = Duration.ofHours(1);

    private final List<Session> sessions = new ArrayList<>();
    private CoordinationNode node;
    private Monitoring port;

    @BeforeEach
    void start(@TempDir Path directory) {
        node = OneNode.builder().start();
        node.awaitReady(JarProcess.PATIENCE);
        port = HttpPorts.open(node, directory);
    }

    @AfterEach
    void stop() {
        sessions.forEach(Session::close);
        port.close();
        node.close();
    }

    private Session session() {
        sessions.add(node.openSession(
                SessionOptions.builder().ttl(Duration.ofMinutes(2)).build()));
        return sessions.get(sessions.size() - 1);
    }

    private static void createMany(IntFunction<CompletableFuture<?>> create) {
        for (int from = 0; from < MANY; from += 100) {
            IntStream.range(from, from + 100).mapToObj(create).toList().forEach(CompletableFuture::join);
        }
    }

    /** One field of each item, over all pages. */
    private List<String> listed(String list, String query, String field) {
        List<String> found = new ArrayList<>();
        String after = "";
        while (after != null) {
            Map<String, Object> page = HttpApiClient.of(port.addresses().get(0))
                    .get("/v1/" + list + "?" + query + "&after=" + URLEncoder.encode(after, StandardCharsets.UTF_8))
                    .json();
            assertThat(page).containsEntry("more", page.containsKey("last"));
            ((List<?>) page.get(list)).forEach(item -> found.add((String) ((Map<?, ?>) item).get(field)));
            after = (String) page.get("last");
        }
        return found;
    }

    private static List<String> numbered(String prefix, int from, int before) {
        return IntStream.range(from, before).mapToObj(i -> prefix + i).toList();
    }

    @Test
    void findsTheLocksWithWaitersAmongMany() {
        List<Session> holders = List.of(session(), session());
        createMany(i -> holders.get(i % 2).locks().acquireAsync(LockRequest.exclusive("l" + (10_000 + i), HOUR)));
        Session waiter = session();
        for (String name : List.of("l10001", "l20299")) {
            CompletableFuture<?> unused = waiter.locks()
                    .acquireAsync(LockRequest.exclusive(name, HOUR).waiting(HOUR));
        }

        await().atMost(JarProcess.PATIENCE).untilAsserted(() -> assertThat(listed("locks", "withWaiters=true", "name"))
                .containsExactly("l10001", "l20299"));
        assertThat(listed("locks", "prefix=l20", "name")).isEqualTo(numbered("l", 20_000, 20_300));
    }

    @Test
    void findsTheUnhealthyInstancesAmongMany() {
        List<Session> owners = List.of(session(), session());
        createMany(i -> owners.get(i % 2)
                .services()
                .registerAsync(ServiceInstance.of("s/%" + (100 + i / 100), "i" + (10_000 + i), "10.0.0.9", 1)
                        .withStatus(i == 1 || i == MANY - 1 ? ServiceStatus.UNHEALTHY : ServiceStatus.HEALTHY)));

        assertThat(listed("services", "unhealthyOnly=true", "id")).containsExactly("i10001", "i20299");
        assertThat(listed("services", "prefix=s/%2511", "id")).isEqualTo(numbered("i", 11_000, 12_000));
        assertThat(listed("services", "prefix=s/%25111", "id")).isEqualTo(numbered("i", 11_100, 11_200));
        assertThat(listed("services", "name=s/%25111&id=i11199", "id")).containsExactly("i11199");
        assertThat(listed("services", "prefix=r", "id")).isEmpty();
    }

    @Test
    void aFilterThatMatchesFewInstancesEndsItsPageEarly() {
        List<Session> owners = List.of(session(), session());
        List<Integer> rare = List.of(0, 5_049, 5_050, MANY - 1);
        createMany(i -> owners.get(i % 2)
                .services()
                .registerAsync(ServiceInstance.of("s", "i" + (10_000 + i), "10.0.0.9", 1)
                        .withVersion(rare.contains(i) ? "2" : "1")));

        assertThat(HttpApiClient.of(port.addresses().get(0))
                        .get("/v1/services?tag=none")
                        .json())
                .isEqualTo(Map.of("services", List.of(), "more", true, "last", "s/i15049"));
        assertThat(listed("services", "tag=none", "id")).isEmpty();
        assertThat(listed("services", "version=2", "id")).containsExactly("i10000", "i15049", "i15050", "i20299");
    }

    @Test
    void findsSagasByThePrefixOfNameAndId() {
        Saga<String> saga = Saga.named("order")
                .neverRetry(IllegalStateException.class)
                .finalStep("first", call -> {})
                .finalStep("second", call -> {
                    throw new IllegalStateException("down");
                })
                .build();
        try (Sagas sagas = Sagas.on(session(), saga)) {
            List<String> ids = numbered("", 100, 220);
            ids.forEach(id -> sagas.start(saga, id, ""));

            await().atMost(JarProcess.PATIENCE)
                    .untilAsserted(() -> assertThat(listed("sagas", "prefix=ord&waitingOnly=true", "id"))
                            .isEqualTo(ids));
            assertThat(listed("sagas", "prefix=order/21", "id")).isEqualTo(numbered("", 210, 220));
            assertThat(listed("sagas", "name=ord", "id")).isEmpty();
        }
    }
}
