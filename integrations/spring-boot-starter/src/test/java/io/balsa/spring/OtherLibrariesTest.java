package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockLease;
import io.balsa.raft.port.NodeServices;
import io.balsa.spring.actuator.BalsaEndpoint;
import io.balsa.statemachine.node.CoordinationNode;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.endpoint.web.AdditionalPathsMapper;
import org.springframework.boot.actuate.endpoint.web.WebServerNamespace;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.actuate.endpoint.IndicatedHealthDescriptor;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** The parts of the starter for other libraries, in applications that configure only a cluster. */
@Timeout(60)
@Tag("slow")
class OtherLibrariesTest {
    private static final String ADDRESS = TestPorts.address();

    private static ConfigurableApplicationContext application;

    @EnableAutoConfiguration
    static class Application {}

    @BeforeAll
    static void start() {
        application = run("balsa.nodes.n1=" + ADDRESS);
        application.getBean(CoordinationNode.class).awaitReady(Duration.ofSeconds(30));
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    private static ConfigurableApplicationContext run(String... properties) {
        List<String> all = new ArrayList<>(List.of(
                "balsa.node-id=n1",
                "balsa.in-memory=true",
                "balsa.network.heartbeat-interval=20ms",
                "balsa.network.election-timeout=100ms",
                "management.endpoint.health.probes.add-additional-paths=true",
                "management.endpoint.health.show-details=always",
                "management.endpoints.web.exposure.include=*",
                "spring.main.banner-mode=off"));
        all.addAll(List.of(properties));
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(all.toArray(String[]::new))
                .run();
    }

    /** The status of a group, or of one indicator. */
    private static String health(ConfigurableApplicationContext context, String... path) {
        return answer(context, path).getStatus().getCode();
    }

    private static Map<String, Object> details(ConfigurableApplicationContext context, String... path) {
        return ((IndicatedHealthDescriptor) answer(context, path)).getDetails();
    }

    private static HealthDescriptor answer(ConfigurableApplicationContext context, String... path) {
        return context.getBean(HealthEndpoint.class).healthForPath(path);
    }

    @Test
    void aFindingIsADetailAndChangesNoStatus() {
        NodeServices services = application.getBean(CoordinationNode.class).services();
        services.register("mail", "a component", () -> false);
        Awaitility.await().untilAsserted(() -> {
            assertThat(details(application, "balsa").toString())
                    .contains("'mail' of node n1 is unhealthy", "1 of 1 voter works", "state=RUNNING");
            assertThat(health(application, "readiness")).isEqualTo("UP");
        });
        services.unregister("mail");
    }

    @Test
    @SuppressWarnings("LockNotBeforeTry")
    void springIntegrationHasALockRegistry() {
        Lock lock = application.getBean(LockRegistry.class).obtain("orders");
        lock.lock();
        assertThat(application.getBean(DistributedLock.class).isLocked("integration/orders"))
                .isTrue();
        lock.unlock();
    }

    @Test
    void shedLockHasALockProvider() {
        LockConfiguration task =
                new LockConfiguration(ClockProvider.now(), "report", Duration.ofMinutes(5), Duration.ZERO);
        SimpleLock lock = application.getBean(LockProvider.class).lock(task).orElseThrow();
        assertThat(application.getBean(LockProvider.class).lock(task)).isEmpty();
        lock.unlock();
    }

    @Test
    void theProbesAskForBalsa() {
        // A probe waits for the cluster for half a second only.
        Awaitility.await().until(() -> health(application, "readiness").equals("UP"));
        assertThat(health(application, "liveness")).isEqualTo("UP");
        assertThat(health(application, "readiness", "readinessState")).isEqualTo("UP");
        assertThat(details(application, "readiness", "balsa"))
                .contains(entry("node", "n1"), entry("leader", "n1"), entry("members", Map.of("n1", ADDRESS)));
        assertThat(health(application, "liveness", "balsaNode")).isEqualTo("UP");
    }

    /** {@code /livez} and {@code /readyz} at the port of the application. */
    @Test
    void theProbesAskForBalsaAtTheirAdditionalPathsToo() {
        HealthEndpointGroups groups = application.getBean(HealthEndpointGroups.class);
        assertThat(groups.getAllWithAdditionalPath(WebServerNamespace.SERVER))
                .extracting(group -> group.isMember("balsa"), group -> group.isMember("balsaNode"))
                .containsExactlyInAnyOrder(tuple(true, false), tuple(false, true));
        assertThat(((AdditionalPathsMapper) groups).getAdditionalPaths(HealthEndpoint.ID, WebServerNamespace.SERVER))
                .containsExactlyInAnyOrder("/livez", "/readyz");
    }

    @Test
    void withoutAQuorumAnApplicationIsNotReadyUnlessItDescribesTheGroup() {
        String missing = TestPorts.address();
        try (ConfigurableApplicationContext alone = run(
                "balsa.nodes.n1=" + TestPorts.address(),
                "balsa.nodes.n2=" + missing,
                "balsa.session.request-timeout=200ms",
                "management.endpoint.health.group.liveness.include=livenessState")) {
            assertThat(health(alone, "readiness")).isEqualTo("DOWN");
            Awaitility.await()
                    .until(
                            () -> details(alone, "readiness", "balsa")
                                    .get("reason")
                                    .toString(),
                            reason -> reason.contains("node n2 at " + missing + " (connection refused"));
            assertThat(health(alone, "liveness")).isEqualTo("UP");
            assertThat(answer(alone, "liveness", "balsaNode"))
                    .as("not asked for")
                    .isNull();
            assertThat(answer(alone, "balsaNode")).isNotNull();
            Map<String, Object> overview = alone.getBean(BalsaEndpoint.class).overview();
            assertThat(overview).containsEntry("leader", "none");
            assertThat(overview.get("locks").toString()).startsWith("unknown: ");
        }
    }

    @Test
    void aClientIsReadyWhileItsServersAnswer() {
        CoordinationNode server = OneNode.start();
        try (ConfigurableApplicationContext client = run(
                "balsa.mode=client",
                "balsa.nodes=" + server.clientAddress(),
                "balsa.session.ttl=1s",
                "balsa.session.request-timeout=1s")) {
            Awaitility.await().until(() -> health(client, "readiness").equals("UP"));
            LockProvider provider = client.getBean(LockProvider.class);
            LockConfiguration task =
                    new LockConfiguration(ClockProvider.now(), "report", Duration.ofMinutes(5), Duration.ZERO);
            // There is none while its session takes longer to open than a request may.
            Awaitility.await()
                    .until(() -> provider.lock(task), Optional::isPresent)
                    .orElseThrow()
                    .unlock();
            server.close();
            Awaitility.await().until(() -> health(client, "readiness").equals("DOWN"));
            assertThat(details(client, "readiness", "balsa").get("reason").toString())
                    .contains("the cluster does not answer");
            assertThat(health(client, "liveness")).isEqualTo("UP");
        } finally {
            server.close();
        }
    }

    @Test
    void theEndpointShowsMembersAndLocks() {
        BalsaEndpoint endpoint = application.getBean(BalsaEndpoint.class);
        DistributedLock locks = application.getBean(DistributedLock.class);
        try (LockLease lease = locks.acquire("a/stock", Duration.ofMinutes(1))) {
            CompletableFuture<?> waiting =
                    locks.tryAcquireAsync("a/stock", Duration.ofMinutes(1), Duration.ofMinutes(1));
            Awaitility.await().until(() -> locks.describe("a/stock").waiters().size() == 1);
            Map<String, Object> overview = endpoint.overview();
            assertThat(overview).contains(entry("role", io.balsa.raft.core.Role.LEADER), entry("moreLocks", false));
            assertThat(overview.get("members").toString())
                    .contains("id=n1, address=" + ADDRESS + ", votes=true, leads=true, reachable=true");
            assertThat(overview.get("locks").toString())
                    .contains("name=a/stock", "token=" + lease.token(), "waiters=1");
            assertThat(endpoint.lock("a", "stock"))
                    .contains(entry("name", "a/stock"), entry("holderCount", 1), entry("waiterCount", 1));
            waiting.cancel(false);
        }
        assertThat(endpoint.lock("free")).containsEntry("holderCount", 0);
    }

    @Test
    void theEndpointShowsTheFirstLocksOnly() {
        BalsaEndpoint endpoint = application.getBean(BalsaEndpoint.class);
        DistributedLock locks = application.getBean(DistributedLock.class);
        List<LockLease> leases = new ArrayList<>();
        for (int i = 0; i < 101; i++) {
            leases.add(locks.acquire("many/" + i, Duration.ofMinutes(1)));
        }
        assertThat(endpoint.overview()).containsEntry("moreLocks", true);
        assertThat((List<?>) endpoint.overview().get("locks")).hasSize(100);
        leases.forEach(LockLease::close);
    }

    @Test
    void metersFollowTheNodeTheSessionAndTheLocks() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        application.getBeansOfType(MeterBinder.class).values().forEach(binder -> binder.bindTo(registry));
        DistributedLock locks = application.getBean(DistributedLock.class);
        double held = registry.get("balsa.locks.held").gauge().value();
        double acquired = registry.get("balsa.locks.wait").functionTimer().count();
        try (LockLease lease = locks.acquire("metered", Duration.ofMinutes(1))) {
            assertThat(lease.isValid()).isTrue();
            assertThat(registry.get("balsa.locks.held").gauge().value()).isEqualTo(held + 1);
        }
        assertThat(registry.get("balsa.locks.wait").functionTimer().count()).isEqualTo(acquired + 1);
        assertThat(registry.get("balsa.raft.role").tag("role", "leader").gauge().value())
                .isOne();
        assertThat(registry.get("balsa.raft.role")
                        .tag("role", "follower")
                        .gauge()
                        .value())
                .isZero();
        assertThat(registry.get("balsa.raft.term").tag("node", "n1").gauge().value())
                .isPositive();
        assertThat(registry.get("balsa.raft.members.reachable").gauge().value()).isOne();
        assertThat(registry.get("balsa.raft.leader.changes").functionCounter().count())
                .isOne();
        assertThat(registry.get("balsa.raft.log.applied").gauge().value()).isPositive();
        assertThat(registry.get("balsa.state.size").gauge().value()).isPositive();
        Awaitility.await()
                .until(() -> registry.get("balsa.session.state")
                                .tag("state", "connected")
                                .gauge()
                                .value()
                        == 1);
        assertThat(registry.getMeters())
                .filteredOn(meter -> meter.getId().getName().startsWith("balsa."))
                // Micrometer makes a gauge without a description for each bucket of a histogram.
                .filteredOn(meter -> meter.getId().syntheticAssociation() == null)
                .extracting(Meter::getId)
                .allSatisfy(id -> assertThat(id.getDescription()).isNotBlank());
    }
}
