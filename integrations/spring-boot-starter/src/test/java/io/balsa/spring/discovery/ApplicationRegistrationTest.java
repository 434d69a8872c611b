package io.balsa.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.balsa.statemachine.session.RegisteredService;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.client.serviceregistry.endpoint.ServiceRegistryEndpoint;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.GenericApplicationContext;

/** When an application is in the registry, and as what. The tests play the part of Spring Boot and its web server. */
class ApplicationRegistrationTest {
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
        application = applications
                .runner()
                .withPropertyValues(
                        "spring.application.name=" + service,
                        "local.server.port=8080",
                        "spring.cloud.client.ip-address=10.0.0.7");
    }

    @Test
    void anEmptyHostOrIdCountsAsUnset() {
        application
                .withPropertyValues("balsa.discovery.host=", "balsa.discovery.instance-id=")
                .run(context -> {
                    Registration registration = context.getBean(Registration.class);
                    assertThat(registration.getHost()).isEqualTo("10.0.0.7");
                    assertThat(registration.getInstanceId()).isEqualTo("10.0.0.7:8080");
                });
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(5));
    }

    private List<ServiceInstance> registered() {
        return applications.others().services().discover(service).services().stream()
                .map(RegisteredService::instance)
                .toList();
    }

    private void awaitStatus(ServiceStatus status) {
        soon().untilAsserted(() ->
                assertThat(registered()).extracting(ServiceInstance::status).containsExactly(status));
    }

    private static void becomeReady(ApplicationContext context) {
        AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
    }

    private static String status(ApplicationContext context) {
        return context.getBean(BalsaServiceRegistry.class).getStatus(context.getBean(BalsaRegistration.class));
    }

    @Test
    void registersWithSpringsConventionsOnceItIsReady() {
        application
                .withPropertyValues(
                        "spring.application.version=1.2",
                        "spring.cloud.loadbalancer.zone=eu-1b",
                        "server.ssl.bundle=web",
                        "local.management.port=9090",
                        "balsa.discovery.metadata.weight=3")
                .run(context -> {
                    AtomicBoolean isReady = new AtomicBoolean();
                    AtomicBoolean isAnnounced = new AtomicBoolean();
                    context.addApplicationListener(event -> {
                        if (event instanceof InstancePreRegisteredEvent before) {
                            before.getRegistration().getMetadata().put("wasReady", "" + isReady.get());
                        } else if (event instanceof InstanceRegisteredEvent<?>) {
                            isAnnounced.set(true);
                        }
                    });
                    try (GenericApplicationContext child = new GenericApplicationContext(context)) {
                        child.refresh();
                        becomeReady(child);
                    }
                    assertThat(registered()).isEmpty();

                    isReady.set(true);
                    becomeReady(context);

                    soon().untilTrue(isAnnounced);
                    assertThat(registered())
                            .containsExactly(ServiceInstance.of(service, "10.0.0.7:8080", "10.0.0.7", 8080)
                                    .withVersion("1.2")
                                    .withMetadata(Map.of(
                                            "version", "1.2",
                                            "zone", "eu-1b",
                                            "secure", "true",
                                            "management.port", "9090",
                                            "weight", "3",
                                            "wasReady", "true")));
                });
        assertThat(registered()).isEmpty();
    }

    @Test
    void leavesTheRegistryAndDrainsBeforeAnythingElseStops() {
        application.withPropertyValues("balsa.discovery.drain-time=1h").run(context -> {
            AtomicBoolean isStopping = new AtomicBoolean();
            context.addApplicationListener(
                    event -> isStopping.compareAndSet(false, event instanceof ContextClosedEvent));
            becomeReady(context);
            awaitStatus(ServiceStatus.HEALTHY);

            Thread closing = new Thread(context::close);
            closing.start();
            try {
                soon().until(() -> List.of(closing.getStackTrace()).toString().contains("sleep"));
                assertThat(registered()).isEmpty();
                assertThat(isStopping).isFalse();
            } finally {
                closing.interrupt();
                closing.join();
            }
            assertThat(isStopping).isTrue();
        });
    }

    @Test
    void registersAgainWhenAStoppedContextStarts() {
        application.withPropertyValues("server.address=127.0.0.1").run(context -> {
            becomeReady(context);
            awaitStatus(ServiceStatus.HEALTHY);
            context.stop();
            assertThat(registered()).isEmpty();
            context.start();
            awaitStatus(ServiceStatus.HEALTHY);
            assertThat(registered()).containsExactly(ServiceInstance.of(service, "127.0.0.1:8080", "127.0.0.1", 8080));
        });
    }

    @Test
    void followsAvailabilityAndTheOperatorsStatus() {
        application
                .withPropertyValues("management.endpoints.web.exposure.include=serviceregistry")
                .run(context -> {
                    ServiceRegistryEndpoint endpoint = context.getBean(ServiceRegistryEndpoint.class);
                    becomeReady(context);
                    awaitStatus(ServiceStatus.HEALTHY);

                    AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
                    assertThat(status(context)).isEqualTo("DOWN");
                    becomeReady(context);
                    assertThat(status(context)).isEqualTo("UP");
                    AvailabilityChangeEvent.publish(context, LivenessState.BROKEN);
                    assertThat(status(context)).isEqualTo("DOWN");

                    endpoint.setStatus("out_of_service");
                    AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
                    assertThat(endpoint.getStatus().getBody()).isEqualTo("OUT_OF_SERVICE");
                    awaitStatus(ServiceStatus.UNHEALTHY);
                    endpoint.setStatus("UP");
                    assertThat(status(context)).isEqualTo("UP");
                    assertThatIllegalArgumentException().isThrownBy(() -> endpoint.setStatus("gone"));
                });
    }

    @Test
    void followsTheHealthGroupButNotTheHealthOfTheRegistry() {
        AtomicBoolean hasDatabase = new AtomicBoolean();
        application
                .withConfiguration(AutoConfigurations.of(
                        HealthEndpointAutoConfiguration.class, HealthContributorRegistryAutoConfiguration.class))
                .withPropertyValues("management.endpoint.health.group.readiness.include=db,balsa")
                .withBean(
                        "db",
                        HealthIndicator.class,
                        () -> () -> (hasDatabase.get() ? Health.up() : Health.down()).build())
                .withBean(
                        "balsa",
                        HealthIndicator.class,
                        () -> () -> Health.down().build())
                .withBean(
                        "mail", HealthIndicator.class, () -> () -> Health.down().build())
                .run(context -> {
                    becomeReady(context);
                    awaitStatus(ServiceStatus.UNHEALTHY);
                    hasDatabase.set(true);
                    awaitStatus(ServiceStatus.HEALTHY);
                    assertThat(new ActuatorHealth(context, "").failing()).containsExactly("mail");
                    assertThat(new ActuatorHealth(context, "mail").failing()).containsExactly("mail");
                });
    }

    /** With the beans that Eureka, Consul and Nacos each have. */
    @Test
    void registersBesideAnotherRegistry() {
        AtomicInteger statusChanges = new AtomicInteger();
        ServiceRegistry<Registration> other = new ServiceRegistry<>() {
            @Override
            public void register(Registration registration) {}

            @Override
            public void deregister(Registration registration) {}

            @Override
            public void close() {}

            @Override
            public void setStatus(Registration registration, String status) {
                statusChanges.incrementAndGet();
            }

            @Override
            @SuppressWarnings("TypeParameterUnusedInFormals")
            public <T> T getStatus(Registration registration) {
                return null;
            }
        };
        application
                .withPropertyValues("management.endpoints.web.exposure.include=serviceregistry")
                .withBean(ServiceRegistry.class, () -> other)
                .withBean(AutoServiceRegistration.class, () -> new AutoServiceRegistration() {})
                .withBean(Registration.class, OtherRegistration::new)
                .run(context -> {
                    becomeReady(context);
                    awaitStatus(ServiceStatus.HEALTHY);
                    context.getBean(ServiceRegistryEndpoint.class).setStatus("DOWN");
                    assertThat(statusChanges).hasValue(1);
                });
    }

    private static final class OtherRegistration extends org.springframework.cloud.client.DefaultServiceInstance
            implements Registration {
        OtherRegistration() {
            super("other-1", "other", "127.0.0.1", 80, false);
        }
    }

    @Test
    void honoursTheSwitchesOfSpringCloudAndItsOwn() {
        for (String off :
                List.of("balsa.discovery.register", "spring.cloud.service-registry.auto-registration.enabled")) {
            application.withPropertyValues(off + "=false").run(context -> assertThat(context)
                    .hasSingleBean(BalsaDiscoveryClient.class)
                    .doesNotHaveBean(AutoServiceRegistration.class));
        }
        for (String off : List.of("balsa.enabled", "balsa.discovery.enabled", "spring.cloud.discovery.enabled")) {
            application.withPropertyValues(off + "=false").run(context -> assertThat(context)
                    .doesNotHaveBean(BalsaDiscoveryClient.class)
                    .doesNotHaveBean(AutoServiceRegistration.class));
        }
        application.withPropertyValues("balsa.discovery.health-interval=0s").run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("balsa.discovery.health-interval must be at least 1ms"));
    }
}
