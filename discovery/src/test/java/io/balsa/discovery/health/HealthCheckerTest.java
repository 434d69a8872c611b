package io.balsa.discovery.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.statemachine.internal.client.ClientSession;
import io.balsa.statemachine.internal.client.engine.Operation;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceEvent;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceList;
import io.balsa.statemachine.session.ServiceListener;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HealthCheckerTest {
    private static final HealthCheckConfig QUICK = new HealthCheckConfig(
            HealthCheckConfig.Kind.HTTP, Duration.ofMillis(100), Duration.ofSeconds(5), 2, "/health");

    private final AtomicInteger status = new AtomicInteger(200);
    private final AtomicBoolean firstLeads = new AtomicBoolean(true);
    private final TestCluster cluster = TestCluster.inMemory(1);
    private final Session session = Session.connect(cluster.clientAddresses());
    private final ServiceDiscovery discovery = NativeDiscovery.on(session);
    private HttpServer server;
    private HealthChecker first;
    private HealthChecker second;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        server.start();
        first = HealthChecker.start("127.0.0.1", this::connect, firstLeads::get, QUICK);
        second = HealthChecker.start("127.0.0.1", this::connect, () -> !firstLeads.get(), QUICK);
    }

    @AfterEach
    void end() {
        first.close();
        second.close();
        discovery.close();
        session.close();
        cluster.close();
        server.stop(0);
    }

    private Session connect() {
        return Session.connect(cluster.clientAddresses());
    }

    private void awaitStatus(String id, ServiceStatus expected) {
        await().atMost(Duration.ofMinutes(2))
                .until(() -> discovery.healthCheck("orders", id).orElseThrow() == expected);
    }

    @Test
    void marksAnInstanceWhoseCheckFailsUntilItSucceedsAgain() {
        ServiceInstance instance = QUICK.on(ServiceInstance.of(
                "orders", "o1", "127.0.0.1", server.getAddress().getPort()));
        discovery.register(instance);
        status.set(503);
        awaitStatus("o1", ServiceStatus.UNHEALTHY);
        discovery.register(instance.withVersion("2"));
        assertThat(discovery.healthCheck("orders", "o1"))
                .as("what it says itself does not help")
                .contains(ServiceStatus.UNHEALTHY);
        status.set(500);
        await().atMost(Duration.ofMinutes(2)).until(() -> session.services()
                .discover("orders")
                .services()
                .get(0)
                .checkReason()
                .endsWith("status 500"));
        // The next leader goes on.
        firstLeads.set(false);
        status.set(204);
        awaitStatus("o1", ServiceStatus.HEALTHY);
    }

    @Test
    void marksAnInstanceThatTakesNoConnections() throws IOException {
        try (Socket refusing = LocalServer.refusing()) {
            discovery.register(ServiceInstance.of("orders", "o2", "127.0.0.1", refusing.getLocalPort())
                    .withMetadata(Map.of("check", "tcp")));
            awaitStatus("o2", ServiceStatus.UNHEALTHY);
        }
    }

    /** As after another leader has marked it, and its client has registered it without the check, or with a wrong one. */
    private void registerMarked(String id, Map<String, String> metadata) {
        ServiceInstance instance = ServiceInstance.of(
                        "orders", id, "127.0.0.1", server.getAddress().getPort())
                .withMetadata(metadata);
        // As a client of the last release registers it, which does not read the check.
        RegisterService command =
                RegisterService.newBuilder().setInstance(Wire.toProto(instance)).build();
        long index = ((ClientSession) session)
                .engine()
                .commands()
                .call(new Operation("register", builder -> builder.setRegisterService(command)))
                .result()
                .getServiceRegistered()
                .getRegistrationIndex();
        assertThat(session.services()
                        .reportCheckAsync("orders", id, index, true)
                        .join())
                .isTrue();
    }

    /** Asks the cluster, which knows of the mark by now. */
    private void awaitNoMark() {
        await().atMost(Duration.ofMinutes(2)).until(() -> session.services().discover("orders").services().stream()
                .noneMatch(RegisteredService::isFailingCheck));
    }

    @Test
    void takesTheMarkFromInstancesWithoutAValidCheck() {
        registerMarked("none", Map.of());
        registerMarked("wrong", Map.of("check", "http timeout=1h"));
        awaitNoMark();
    }

    /** The instances need several responses. */
    @Test
    @Tag("slow")
    void aLeaderListsOnlyWhatItsChecksNeed() throws IOException {
        first.close();
        for (int i = 0; i < 400; i++) {
            Map<String, String> metadata = Map.of(i == 399 ? "check" : "zone", "tcp", "notes", "x".repeat(4_000));
            session.services()
                    .register(ServiceInstance.of("orders", "o" + i, "127.0.0.1", 1)
                            .withMetadata(metadata));
        }
        CompletableFuture<ServiceList> listed = new CompletableFuture<>();
        try (InstanceChecks checks =
                new InstanceChecks(session.services(), Optional.of(QUICK), Prober.start(new AddressRule(true)))) {
            session.services().watch(Services.ALL, new ServiceListener() {
                @Override
                public Function<RegisteredService, Optional<RegisteredService>> listFilter() {
                    return checks.listFilter();
                }

                @Override
                public void onList(ServiceList list) {
                    listed.complete(list);
                }

                @Override
                public void onEvent(ServiceEvent event) {}
            });
            assertThat(listed.join().services())
                    .singleElement()
                    .extracting(service -> service.instance().metadata())
                    .isEqualTo(Map.of("check", "tcp"));
        }
    }

    @Test
    void aLeaderThatMustNotCheckTakesAllMarks() {
        first.close();
        registerMarked("o3", Map.of("check", "http path=/missing"));
        first = HealthChecker.startWithoutChecks(this::connect, firstLeads::get);
        awaitNoMark();
    }

    @Test
    void anInstanceAtALoopbackAddressOfAnotherMachineIsNotMarked() {
        first.close();
        registerMarked("o4", Map.of("check", "http path=/missing"));
        first = HealthChecker.start("0.0.0.0", this::connect, firstLeads::get, QUICK);
        awaitNoMark();
    }

    @Test
    void closingDoesNotWaitForTheCluster() {
        Set<String> called = ConcurrentHashMap.newKeySet();
        Session real = connect();
        Session watched = (Session) Proxy.newProxyInstance(
                Session.class.getClassLoader(), new Class<?>[] {Session.class}, (proxy, method, arguments) -> {
                    called.add(method.getName());
                    return method.invoke(real, arguments);
                });
        HealthChecker checker = HealthChecker.start("127.0.0.1", () -> watched, () -> true, QUICK);
        await().atMost(Duration.ofMinutes(2)).until(() -> called.contains("services"));
        checker.close();
        await().atMost(Duration.ofMinutes(2)).until(() -> called.contains("closeAsync"));
        assertThat(called).doesNotContain("close");
    }
}
