package io.balsa.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.discovery.NativeDiscovery;
import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.UpdateListener;
import io.balsa.discovery.balance.Call;
import io.balsa.discovery.balance.CallRequest;
import io.balsa.discovery.balance.InstanceFilter;
import io.balsa.discovery.balance.RetryConfig;
import io.balsa.discovery.balance.ServiceClients;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.port.Credentials;
import io.balsa.spring.OneNode;
import io.balsa.statemachine.access.Grant;
import io.balsa.statemachine.access.Right;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.session.Users;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.HeartbeatMonitor;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.MapPropertySource;
import reactor.core.publisher.Mono;

/** Which instances Spring Cloud's clients and its load balancer find. */
class LoadBalancingTest {
    private static CloudApplications applications;

    private String service;
    private ApplicationContextRunner application;

    @BeforeAll
    static void start() {
        applications = new CloudApplications();
    }

    @AfterAll
    static void stop() {
        applications.close();
    }

    @BeforeEach
    void describe(TestInfo test) {
        service = test.getTestMethod().orElseThrow().getName();
        application =
                applications.runner().withConfiguration(AutoConfigurations.of(LoadBalancerAutoConfiguration.class));
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(5));
    }

    private ServiceInstance instance(String id) {
        return ServiceInstance.of(service, id, "10.0.0.1", 80);
    }

    private static void register(ServiceInstance... instances) {
        Stream.of(instances).forEach(applications.others().services()::register);
    }

    /** The ids of the instances that some calls in a row go to. */
    private List<String> choose(ApplicationContext context, int calls) {
        return Stream.generate(() -> Mono.from(context.getBean(LoadBalancerClientFactory.class)
                                .getInstance(service)
                                .choose())
                        .block())
                .limit(calls)
                .map(chosen -> chosen.hasServer() ? chosen.getServer().getInstanceId() : "none")
                .toList();
    }

    @Test
    void theNextCallSeesEachChangeOfTheLocalCopy() {
        application.run(context -> {
            ServiceDiscovery discovery = context.getBean(ServiceDiscovery.class);
            assertThat(choose(context, 1)).containsExactly("none");
            register(instance("a"), instance("b"));
            soon().until(() -> discovery.discover(service).instances().size() == 2);
            assertThat(choose(context, 2)).containsExactlyInAnyOrder("a", "b");

            applications.others().services().deregister(service, "a");
            soon().until(() -> discovery.discover(service).instances().size() == 1);
            assertThat(choose(context, 2)).containsExactly("b", "b");
        });
    }

    @Test
    void bothClientsListWhatCanBeCalled() {
        register(
                ServiceInstance.of(service, "a", "2001:db8::7", 8443).withMetadata(Map.of("secure", "true")),
                instance("sick").withStatus(ServiceStatus.UNHEALTHY),
                instance("idle").withWeight(0));
        application
                .withPropertyValues("management.endpoints.web.exposure.include=balsatargets")
                .run(context -> {
                    DiscoveryClient client = context.getBean(DiscoveryClient.class);
                    ReactiveDiscoveryClient reactive = context.getBean(BalsaReactiveDiscoveryClient.class);
                    assertThat(client.getInstances(service))
                            .isEqualTo(
                                    reactive.getInstances(service).collectList().block())
                            .extracting(found -> found.getUri())
                            .containsExactly(URI.create("https://[2001:db8::7]:8443"));
                    assertThat(client.getServices()).contains(service);
                    assertThat(reactive.getServices().collectList().block()).contains(service);
                    assertThat(context.getBean(BalsaTargetsEndpoint.class).targets())
                            .filteredOn(group -> group.toString().contains("service=" + service))
                            .extracting(group -> group.get("targets"))
                            .containsExactly(
                                    List.of("[2001:db8::7]:8443"), List.of("10.0.0.1:80"), List.of("10.0.0.1:80"));
                });
    }

    @Test
    void aFilterAppliesToItsServiceInTheBalancerAndBothClients() {
        register(
                instance("old").withVersion("1").withTags(List.of("eu", "canary")),
                instance("new").withVersion("2").withTags(List.of("eu")));
        Stream.of("x", "y", "z")
                .forEach(id -> register(instance(id).withVersion("2").withStatus(ServiceStatus.UNHEALTHY)));
        Map.of(
                        service + ".version=2",
                        List.of("new"),
                        service + ".tags=eu,canary",
                        List.of("old"),
                        "other.version=2",
                        List.of("old", "new"))
                .forEach((filter, ids) -> application
                        .withPropertyValues("balsa.discovery.filters." + filter)
                        .run(context -> {
                            assertThat(choose(context, 5)).hasSameElementsAs(ids);
                            assertThat(context.getBean(DiscoveryClient.class).getInstances(service))
                                    .hasSameSizeAs(ids)
                                    .isEqualTo(context.getBean(BalsaReactiveDiscoveryClient.class)
                                            .getInstances(service)
                                            .collectList()
                                            .block());
                        }));
    }

    @Test
    void theServiceClientsFollowTheNetworkProperties() {
        register(instance("a"), instance("b"));
        application
                .withPropertyValues(
                        "balsa.network.load_balancer.strategy=consistent_hash",
                        "balsa.network.retry.max_attempts=7",
                        "balsa.network.retry.initial-delay=3s",
                        "balsa.network.retry.backoff=1.5")
                .run(context -> {
                    ServiceClients clients = context.getBean(ServiceClients.class);
                    assertThat(clients.retry())
                            .isEqualTo(new RetryConfig(7, Duration.ofSeconds(3), Duration.ofSeconds(3), 1.5));
                    try (Call first = clients.balancer(service).choose(CallRequest.withKey("k"));
                            Call second = clients.balancer(service).choose(CallRequest.withKey("k"))) {
                        assertThat(second.instance()).isEqualTo(first.instance());
                    }
                });
        application.run(context ->
                assertThat(context.getBean(ServiceClients.class).retry()).isEqualTo(RetryConfig.defaults()));
        application.withPropertyValues("balsa.network.retry.max-delay=1ms").run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("balsa.network.retry.max-delay must be"));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void theServiceClientsApplyTheFilterAndANumberGetsOneWarning(CapturedOutput log) {
        register(instance("old").withVersion("1.1"), instance("new").withVersion("1.10"));
        Map<String, Object> yaml = Map.of("balsa.discovery.filters." + service + ".version", 1.10);
        application
                .withInitializer(context ->
                        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("yaml", yaml)))
                .run(context -> {
                    for (int i = 0; i < 4; i++) {
                        try (Call call = context.getBean(ServiceClients.class)
                                .balancer(service)
                                .choose(CallRequest.any())) {
                            assertThat(call.instance().id()).isEqualTo("old");
                        }
                    }
                });
        assertThat(log).containsOnlyOnce("version is a number, and selects '1.1'");
    }

    @Test
    void aFilterWithAMisspelledKeyFailsStartup() {
        application
                .withPropertyValues("balsa.discovery.filters.orders.tag=eu")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("filters.orders.tag"));
    }

    private static ServiceDiscovery discovery(InvocationHandler calls) {
        return (ServiceDiscovery) Proxy.newProxyInstance(
                ServiceDiscovery.class.getClassLoader(), new Class<?>[] {ServiceDiscovery.class}, calls);
    }

    private static ServiceDiscovery failingWith(RuntimeException failure) {
        return discovery((proxy, method, arguments) -> {
            if (method.getReturnType() == CompletableFuture.class) {
                return CompletableFuture.failedFuture(failure);
            }
            throw failure;
        });
    }

    /** Spring's health indicator is {@code DOWN} if the list fails. */
    @Test
    void whoMayNotListAllServicesSeesNone() {
        for (RuntimeException failure :
                List.of(new AccessDeniedException("denied"), new UnsupportedOperationException("no list"))) {
            assertThat(new BalsaDiscoveryClient(failingWith(failure), 1, name -> InstanceFilter.any()).getServices())
                    .isEmpty();
            assertThat(new BalsaReactiveDiscoveryClient(failingWith(failure), 1, name -> InstanceFilter.any())
                            .getServices()
                            .collectList()
                            .block())
                    .isEmpty();
        }
        ServiceDiscovery down = failingWith(new NotAppliedException("down"));
        assertThatThrownBy(new BalsaDiscoveryClient(down, 1, name -> InstanceFilter.any())::getServices)
                .hasMessage("down");
        assertThatThrownBy(
                        new BalsaReactiveDiscoveryClient(down, 1, name -> InstanceFilter.any()).getServices()
                                ::blockLast)
                .hasMessage("down");
    }

    @Test
    @Tag("slow")
    void aUserOfOneServiceIsDeniedTheOthersAtOnce() {
        SessionOptions.Builder patient = SessionOptions.builder().requestTimeout(Duration.ofMinutes(1));
        try (CoordinationNode node = OneNode.start();
                StateClient admin = node.withoutSession(patient.build())) {
            node.awaitReady(Duration.ofMinutes(1));
            admin.users().add("root", Optional.of("secret"), Set.of(Users.ADMIN), false);
            admin.users().addRole("own", List.of(new Grant(Right.REGISTER, service)));
            admin.users().add("shop", Optional.of("open sesame"), Set.of("own"), false);
            SessionOptions shop = patient.credentials(Credentials.password("shop", "open sesame"))
                    .build();
            try (Session session = Session.connect(node.clientAddress(), shop);
                    ServiceDiscovery discovery = NativeDiscovery.on(session)) {
                discovery.register(instance("a"));
                assertThatThrownBy(discovery::serviceNames).isInstanceOf(AccessDeniedException.class);
                assertThatThrownBy(() -> discovery.discover("payroll"))
                        .isInstanceOf(AccessDeniedException.class)
                        .hasMessageContaining("payroll");
                DiscoveryClient client = new BalsaDiscoveryClient(discovery, 1, name -> InstanceFilter.any());
                assertThat(client.getServices()).isEmpty();
                assertThat(client.getInstances(service)).hasSize(1);
            }
        }
    }

    /** A copy with a listener is never dropped as idle, so it outlasts an outage. */
    @Test
    void aLoadBalancerKeepsOneWatchOpen() {
        register(instance("a"));
        List<UpdateListener> listeners = new CopyOnWriteArrayList<>();
        ServiceDiscovery real = NativeDiscovery.on(applications.others());
        CloudApplications.withoutSession()
                .withConfiguration(AutoConfigurations.of(LoadBalancerAutoConfiguration.class))
                .withBean(
                        ServiceDiscovery.class,
                        () -> discovery((proxy, method, arguments) -> {
                            if (method.getName().equals("watch")) {
                                listeners.add((UpdateListener) arguments[1]);
                            }
                            return method.invoke(real, arguments);
                        }))
                .run(context -> {
                    assertThat(choose(context, 3)).containsOnly("a");
                    assertThat(listeners).hasSize(1);
                    listeners.get(0).onEnd(new NotAppliedException("ended"));
                    assertThat(choose(context, 3)).containsOnly("a");
                    assertThat(listeners).hasSize(2);
                });
    }

    @Test
    void springsConfigurationsUseZoneAndWeight() {
        register(instance("a").withZone("east").withWeight(3), instance("b").withZone("west"));
        application
                .withPropertyValues("spring.cloud.loadbalancer.configurations=weighted")
                .run(context -> assertThat(choose(context, 4)).containsExactlyInAnyOrder("a", "a", "a", "b"));
        application
                .withPropertyValues(
                        "spring.cloud.loadbalancer.clients." + service + ".configurations=zone-preference",
                        "balsa.discovery.metadata.zone=west")
                .run(context -> assertThat(choose(context, 2)).containsExactly("b", "b"));
    }

    @LoadBalancerClients(defaultConfiguration = OwnSupplier.class)
    static class WithOwnSupplier {}

    static class OwnSupplier {
        @Bean
        ServiceInstanceListSupplier own() {
            return ServiceInstanceListSuppliers.from("any", new DefaultServiceInstance("own", "any", "h", 1, false));
        }
    }

    @Test
    void theApplicationsOwnSupplierWins() {
        register(instance("a"));
        application.withUserConfiguration(WithOwnSupplier.class).run(context -> assertThat(choose(context, 1))
                .containsExactly("own"));
    }

    @Test
    void instancesInPropertiesReplaceTheRegisteredOnes() {
        register(instance("a"));
        String fixed = "spring.cloud.discovery.client.simple.instances[" + service + "][0].";
        application
                .withPropertyValues(fixed + "uri=http://localhost:8081", fixed + "instance-id=fixed")
                .run(context -> assertThat(choose(context, 2)).containsOnly("fixed"));
    }

    /** Such as Eureka's. It has one instance of each service, or fails. */
    private record OtherRegistry(AtomicInteger requests, boolean isDown) implements DiscoveryClient {
        @Override
        public String description() {
            return "other";
        }

        @Override
        public List<org.springframework.cloud.client.ServiceInstance> getInstances(String name) {
            requests.incrementAndGet();
            if (isDown) {
                throw new IllegalStateException("connection refused");
            }
            return List.of(new DefaultServiceInstance("old", name, "h", 1, false));
        }

        @Override
        public List<String> getServices() {
            return List.of();
        }
    }

    @Test
    void theFirstRegistryThatHasInstancesIsUsed() {
        AtomicInteger requests = new AtomicInteger();
        ApplicationContextRunner migrating = application
                .withPropertyValues("spring.cloud.loadbalancer.cache.ttl=1h")
                .withBean(OtherRegistry.class, () -> new OtherRegistry(requests, false));
        migrating.withPropertyValues("balsa.discovery.order=-1").run(context -> {
            assertThat(choose(context, 3)).containsOnly("old");
            assertThat(requests).as("cached").hasValue(1);
            register(instance("new"));
            soon().until(() -> choose(context, 1).contains("new"));
        });
        migrating.run(context -> assertThat(choose(context, 2)).containsOnly("old"));
        application
                .withBean(OtherRegistry.class, () -> new OtherRegistry(requests, true))
                .run(context -> assertThat(choose(context, 2)).containsOnly("new"));
    }

    @Test
    void aRegistryOfTheApplicationNeedsNoCluster() {
        register(instance("a"));
        CloudApplications.withoutSession()
                .withPropertyValues("balsa.enabled=false", "balsa.discovery.enabled=true")
                .withBean(ServiceDiscovery.class, () -> NativeDiscovery.on(applications.others()))
                .run(context -> assertThat(
                                context.getBean(DiscoveryClient.class).getInstances(service))
                        .hasSize(1));
    }

    /** Listens as Spring Boot Admin does. */
    static class Admin {
        private final HeartbeatMonitor monitor = new HeartbeatMonitor();
        private volatile Runnable discover = () -> {};

        @EventListener
        void onHeartbeat(HeartbeatEvent event) {
            if (monitor.update(event.getValue())) {
                discover.run();
            }
        }
    }

    @Test
    @Tag("slow")
    void aListenerHearsOfEachInstanceThatStartsLater() {
        application.withBean(Admin.class).run(context -> {
            DiscoveryClient client = context.getBean(DiscoveryClient.class);
            AtomicInteger seen = new AtomicInteger();
            context.getBean(Admin.class).discover =
                    () -> seen.set(client.getInstances(service).size());
            register(instance("a"));
            soon().until(() -> seen.get() == 1);
            register(instance("b"));
            soon().until(() -> seen.get() == 2);
        });
    }

    @Test
    void aGatewayHearsOfANewService() {
        application
                .withPropertyValues("spring.cloud.gateway.server.webflux.discovery.locator.enabled=true")
                .run(context -> {
                    List<Object> states = new CopyOnWriteArrayList<>();
                    context.addApplicationListener(event -> {
                        if (event instanceof HeartbeatEvent heartbeat) {
                            states.add(heartbeat.getValue());
                        }
                    });
                    register(instance("a"));
                    soon().until(() -> states.toString().contains(service));
                });
    }

    @Test
    void springCloudAndDiscoveryAreOptional() {
        ApplicationContextRunner plain = new ApplicationContextRunner()
                .withBean(Session.class, applications::others, bean -> bean.setDestroyMethodName(""))
                .withConfiguration(AutoConfigurations.of(
                        BalsaDiscoveryAutoConfiguration.class,
                        BalsaSpringCloudAutoConfiguration.class,
                        BalsaTargetsAutoConfiguration.class));
        plain.withClassLoader(new FilteredClassLoader("org.springframework.cloud", "reactor"))
                .run(context -> assertThat(context)
                        .hasSingleBean(ServiceDiscovery.class)
                        .doesNotHaveBean(BalsaDiscoveryClient.class));
        plain.withClassLoader(new FilteredClassLoader("io.balsa.discovery"))
                .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(BalsaDiscoveryClient.class));
    }
}
