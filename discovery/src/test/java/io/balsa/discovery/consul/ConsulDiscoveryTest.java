package io.balsa.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.backends.internal.consul.ConsulAgent;
import io.balsa.backends.internal.consul.ConsulServer;
import io.balsa.discovery.Capability;
import io.balsa.discovery.DiscoveryOptions;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.testrules.TestTimeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.model.agent.ImmutableRegCheck;
import org.kiwiproject.consul.model.agent.ImmutableRegistration;
import org.kiwiproject.consul.model.catalog.ImmutableServiceWeights;
import org.kiwiproject.consul.model.health.ServiceHealth;

/** The special behaviour of service discovery in Consul, with real agents. */
@Tag("slow")
@Tag("full")
class ConsulDiscoveryTest {
    private static final Duration PATIENCE = TestTimeouts.DEFAULT;

    @TempDir
    private static Path directory;

    @AutoClose
    private static ConsulServer server;

    /** Another user of Consul. */
    @AutoClose("destroy")
    private static Consul other;

    private final List<ServiceDiscovery> opened = new ArrayList<>();

    /** The servers would keep only the later one, since the ids of both at the agent differ in upper and lower case alone. */
    @Test
    @Tag("case-100")
    void refusesAnInstanceThatConsulTakesForAnotherOne() {
        ServiceDiscovery client = open();
        ServiceInstance first = ServiceInstance.of("billing", "1", "localhost", 1);
        client.register(first);
        assertThatThrownBy(() -> client.register(ServiceInstance.of("Billing", "1", "localhost", 2)))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("take another id");
        ServiceInstance other = ServiceInstance.of("Billing", "2", "localhost", 2);
        client.register(other);
        assertThat(client.discover("billing").instances()).containsExactly(first);
        assertThat(client.discover("Billing").instances()).containsExactly(other);
    }

    @BeforeAll
    static void start() {
        server = new ConsulServer(directory.resolve("server"));
        other = server.client();
    }

    @AfterEach
    void close() {
        opened.forEach(ServiceDiscovery::close);
    }

    private ServiceDiscovery open() {
        return open(server.address());
    }

    private ServiceDiscovery open(String address) {
        return kept(ConsulDiscovery.connect(address));
    }

    private ServiceDiscovery kept(ServiceDiscovery discovery) {
        opened.add(discovery);
        return discovery;
    }

    private static ServiceInstance instance(TestInfo test) {
        return ServiceInstance.of(test.getTestMethod().orElseThrow().getName(), "i1", "10.0.0.1", 8_080);
    }

    private static List<ServiceInstance> list(ServiceDiscovery discovery, String service) {
        return discovery.discover(service, ReadConsistency.LINEARIZABLE).instances();
    }

    private static List<ServiceHealth> passing(String service) {
        return other.healthClient().getHealthyServiceInstances(service).getResponse();
    }

    @Test
    void saysWhatItCanDo() {
        ServiceDiscovery discovery = open();
        assertThat(discovery.name()).isEqualTo("consul");
        assertThat(Capability.values()).filteredOn(discovery::supports).containsExactly(Capability.STRONG_READS);
    }

    @Test
    void showsOtherUsersOfConsulWhatTheyExpect(TestInfo test) {
        ServiceInstance instance = instance(test)
                .withMetadata(Map.of("team", "blue"))
                .withVersion("1.2")
                .withZone("eu-1")
                .withWeight(7)
                .withTags(List.of("b", "a"));
        open().register(instance);
        assertThat(passing(instance.name())).singleElement().satisfies(listed -> {
            assertThat(listed.getService().getAddress()).isEqualTo("10.0.0.1");
            assertThat(listed.getService().getPort()).isEqualTo(8_080);
            assertThat(listed.getService().getTags()).containsExactly("b", "a");
            assertThat(listed.getService().getWeights().orElseThrow().getPassing())
                    .isEqualTo(7);
            assertThat(listed.getService().getMeta())
                    .containsExactlyInAnyOrderEntriesOf(Map.of("team", "blue", "version", "1.2", "zone", "eu-1"));
        });
    }

    @Test
    void showsOnlyInstancesAsPassingThatTakeCalls(TestInfo test) {
        ServiceDiscovery discovery = open();
        ServiceInstance instance = instance(test);
        for (ServiceInstance changed : List.of(
                instance,
                instance.withStatus(ServiceStatus.UNHEALTHY),
                instance.withStatus(ServiceStatus.UNKNOWN),
                instance,
                instance.withWeight(0),
                instance.withStatus(ServiceStatus.UNKNOWN).withWeight(0),
                instance)) {
            discovery.register(changed);
            assertThat(list(discovery, instance.name())).containsExactly(changed);
            assertThat(passing(instance.name())).hasSize(changed.equals(instance) ? 1 : 0);
            assertThat(discovery.healthCheck(instance.name(), instance.id())).contains(changed.status());
        }
    }

    @Test
    void readsWhatOtherToolsRegistered(TestInfo test) {
        String service = instance(test).name();
        other.agentClient()
                .register(ImmutableRegistration.builder()
                        .name(service)
                        .id(service + ":one")
                        .port(80)
                        .addTags("b", "a")
                        .putMeta("version", "2")
                        .putMeta("rack", "r1")
                        .serviceWeights(ImmutableServiceWeights.builder()
                                .passing(9)
                                .warning(1)
                                .build())
                        .build());
        other.agentClient()
                .register(ImmutableRegistration.builder()
                        .name(service)
                        .id("two")
                        .address("10.0.0.2")
                        .port(80)
                        .check(ImmutableRegCheck.builder()
                                .ttl("1h")
                                .status("critical")
                                .build())
                        .build());
        ServiceInstance one = ServiceInstance.of(service, service + ":one", "127.0.0.1", 80)
                .withMetadata(Map.of("rack", "r1"))
                .withVersion("2")
                .withWeight(9)
                .withTags(List.of("b", "a"));
        ServiceInstance two = ServiceInstance.of(service, "two", "10.0.0.2", 80).withStatus(ServiceStatus.UNHEALTHY);
        ServiceDiscovery discovery = open();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(list(discovery, service)).containsExactly(one, two));
        assertThat(discovery.deregister(service, one.id())).isTrue();
        assertThat(list(discovery, service)).containsExactly(two);
        assertThat(discovery.deregister(service, two.id())).isTrue();
        assertThat(list(discovery, service)).isEmpty();
    }

    @Test
    void keepsMetadataThatConsulHasNoRoomFor(TestInfo test) {
        ServiceDiscovery discovery = open();
        ServiceInstance instance = instance(test).withVersion("1");
        Map<String, String> odd = Map.of(
                "management.port",
                "8081",
                "größe",
                "ü😀",
                "version",
                "other",
                "consul-x",
                "y",
                "long",
                "ä".repeat(700),
                "empty",
                "",
                "weight",
                "none",
                "tags",
                "a,,b",
                "",
                "no key");
        Map<String, String> many = new TreeMap<>();
        for (int i = 0; i < 100; i++) {
            many.put("key" + i, "value" + i);
        }
        for (Map<String, String> metadata : List.of(odd, many, Map.of("weight", "1"), Map.of("weight", "07"))) {
            discovery.register(instance.withMetadata(metadata));
            assertThat(list(discovery, instance.name())).containsExactly(instance.withMetadata(metadata));
        }
        assertThatThrownBy(() -> discovery.register(instance.withMetadata(Map.of("huge", "x".repeat(40_000)))))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(instance.name() + "/i1")
                .hasMessageContaining("64 texts of 512 bytes");
        assertThatThrownBy(() -> discovery.register(instance.withVersion("x".repeat(513))))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("version");
    }

    @Test
    void refusesNamesThatConsulCannotBeAskedFor() {
        ServiceDiscovery discovery = open();
        for (String name : List.of("/a", "a//b", "a/../b", "..", "./a")) {
            assertThatThrownBy(() -> discovery.register(ServiceInstance.of(name, "i1", "10.0.0.1", 80)))
                    .as(name)
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("'" + name + "'");
            assertThatThrownBy(() -> discovery.discover(name)).isInstanceOf(InvalidRequestException.class);
            assertThatThrownBy(() -> list(discovery, name)).isInstanceOf(InvalidRequestException.class);
        }
        assertThatThrownBy(() -> discovery.register(ServiceInstance.of("a", "i1", "0.0.0.0", 80)))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("Invalid service address");
    }

    @Test
    void followsAnInstanceFromAgentToAgent(TestInfo test) {
        ServiceInstance old = instance(test);
        ServiceInstance young = old.withVersion("2");
        try (ConsulAgent agent = new ConsulAgent(server, directory.resolve("n2"), "n2")) {
            ServiceDiscovery one = open();
            ServiceDiscovery two = open(agent.address());
            two.register(old);
            assertThatThrownBy(() -> one.deregister(old.name(), old.id()))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("agent on n2 (127.0.0.1)");
            one.register(young);
            assertThat(list(two, old.name())).containsExactly(young);
            assertThat(one.deregister(old.name(), old.id())).isTrue();
            assertThat(list(one, old.name())).containsExactly(old);

            agent.kill();
            agent.loseServices();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(list(one, old.name())).isEmpty());
            assertThat(one.deregister(old.name(), old.id())).isTrue();
            assertThat(list(one, old.name())).isEmpty();
            agent.start();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(list(one, old.name())).containsExactly(old));
            two.close();
            assertThat(list(one, old.name())).isEmpty();
        }
    }

    @Test
    void saysWhichPermissionIsMissing(TestInfo test) {
        ServiceInstance instance = instance(test);
        Consul reader = server.clientWithPolicy(
                "service_prefix \"\" { policy = \"read\" } node_prefix \"\" { policy = \"read\" }");
        Consul blind = server.clientWithPolicy(
                "service_prefix \"\" { policy = \"write\" } node_prefix \"\" { policy = \"deny\" }");
        Consul unknown = server.client(UUID.randomUUID().toString());
        try {
            ServiceDiscovery reading = impatient(reader);
            awaitFailure(
                    () -> reading.register(instance),
                    NotAppliedException.class,
                    "lacks the permission service:write for '" + instance.name() + "'");
            ServiceDiscovery unseeing = impatient(blind);
            awaitFailure(() -> unseeing.register(instance), OutcomeUnknownException.class, "node:read");
            ServiceDiscovery refused = impatient(unknown);
            awaitFailure(
                    () -> refused.discover(instance.name()),
                    NotAppliedException.class,
                    "service:read for '" + instance.name() + "'");
        } finally {
            opened.forEach(ServiceDiscovery::close);
            reader.destroy();
            blind.destroy();
            unknown.destroy();
        }
    }

    /** On a slow host the first call may time out before Consul has answered. */
    private static void awaitFailure(ThrowingCallable call, Class<?> type, String message) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThatThrownBy(call).isInstanceOf(type).hasMessageContaining(message));
    }

    private ServiceDiscovery impatient(Consul client) {
        return kept(ConsulDiscovery.on(
                client,
                ConsulDiscoveryOptions.defaults().withRequestTimeout(Duration.ofSeconds(2)),
                DiscoveryOptions.defaults()));
    }

    @Test
    void leavesTheClientOfItsCallerOpen(TestInfo test) {
        ServiceInstance instance = instance(test);
        ServiceDiscovery discovery = ConsulDiscovery.on(other);
        discovery.register(instance);
        discovery.close();
        assertThat(other.isDestroyed()).isFalse();
        assertThat(passing(instance.name())).isEmpty();
    }

    @Test
    void checksItsOptions() {
        ConsulDiscoveryOptions options = ConsulDiscoveryOptions.defaults();
        assertThatThrownBy(() -> options.withTtl(Duration.ofMillis(999)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("from 1s");
        assertThatThrownBy(() -> options.withDeregisterAfter(Duration.ofSeconds(59)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("from 1m");
        assertThatThrownBy(() -> options.withRequestTimeout(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("request timeout");
    }
}
