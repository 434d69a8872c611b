package io.balsa.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AutoRegistrationTest {
    private final ServiceInstance instance = ServiceInstance.of("orders", "o1", "10.0.0.1", 80);
    private final FakeRegistry registry = new FakeRegistry(Duration.ofMillis(20));
    private final ServiceDiscovery discovery = RegistryDiscovery.over(registry, DiscoveryOptions.defaults());

    @AfterEach
    void close() {
        registry.fail(null);
        discovery.close();
    }

    @Test
    void beginsWhileTheRegistryIsDown() {
        registry.fail(new NotAppliedException("down"));
        try (AutoRegistration registration = AutoRegistration.start(discovery, instance)) {
            await().until(() -> registry.requests().contains("register o1"));
            assertThat(registration.registered()).isNotDone();
            registry.fail(null);
            registration.registered().join();
            assertThat(registry.instances()).containsExactly(instance);
        }
        assertThat(registry.instances()).isEmpty();
    }

    @Test
    void continuationsRunWithoutItsLockIfAWriteIsCompleteAtOnce() {
        CompletableFuture<Void> first = new CompletableFuture<>();
        AtomicInteger writes = new AtomicInteger();
        ServiceDiscovery immediate = (ServiceDiscovery) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ServiceDiscovery.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("registerAsync")) {
                        return method.invoke(discovery, arguments);
                    }
                    return writes.getAndIncrement() == 0 ? first : CompletableFuture.completedFuture(null);
                });
        try (AutoRegistration registration = AutoRegistration.start(immediate, instance)) {
            CompletableFuture<Boolean> hadLock =
                    registration.registered().thenApply(done -> Thread.holdsLock(registration));
            first.completeExceptionally(new NotAppliedException("down"));
            assertThat(hadLock.join()).isFalse();
        }
    }

    @Test
    void retriesWithinSecondsAfterAnOutageOfAnyLength() {
        assertThat(Duration.ofNanos(AutoRegistration.BACKOFF.delayNanos(Integer.MAX_VALUE)))
                .isLessThanOrEqualTo(Duration.ofSeconds(3));
    }

    @Test
    void writesTheFormerStateAgainAfterAnUnknownOutcome() {
        // Like Balsa's own registry, it has no heartbeat that would repair the state.
        FakeRegistry quiet = new FakeRegistry(null);
        try (ServiceDiscovery overQuiet = RegistryDiscovery.over(quiet, DiscoveryOptions.defaults());
                AutoRegistration registration = AutoRegistration.start(overQuiet, instance)) {
            registration.registered().join();
            quiet.fail(new OutcomeUnknownException("no response"));
            registration.report(ServiceStatus.UNHEALTHY);
            await().until(() -> Collections.frequency(quiet.requests(), "register o1") >= 2);
            // The write was applied after all.
            quiet.put(instance.withStatus(ServiceStatus.UNHEALTHY));

            registration.report(ServiceStatus.HEALTHY);
            quiet.fail(null);

            await().until(() -> quiet.instances().equals(List.of(instance)));
        }
    }

    @Test
    void comesBackAfterTheRegistryForgotIt() {
        try (AutoRegistration registration = AutoRegistration.start(discovery, instance)) {
            registration.registered().join();
            registry.forget();
            await().until(() -> registry.instances().contains(instance));
        }
    }

    @Test
    void writesOnlyTheLatestOfManyChanges() {
        try (AutoRegistration registration = AutoRegistration.start(discovery, instance)) {
            registration.registered().join();
            for (int i = 0; i < 100; i++) {
                registration.report(i % 2 == 0 ? ServiceStatus.UNHEALTHY : ServiceStatus.HEALTHY);
            }
            registration.update(present -> present.withWeight(5));
            await().until(() -> registry.instances().equals(List.of(instance.withWeight(5))));
            assertThat(registry.requests().stream().filter("register o1"::equals))
                    .hasSizeLessThan(5);
        }
    }

    @Test
    void refusesToBecomeAnotherInstance() {
        try (AutoRegistration registration = AutoRegistration.start(discovery, instance)) {
            assertThatThrownBy(() -> registration.update(present -> ServiceInstance.of("orders", "o2", "10.0.0.1", 80)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("another instance");
            assertThat(registration.instance()).isEqualTo(instance);
        }
    }

    @Test
    void goesOnAfterAChangeThatTheRegistryNeverTakes() {
        try (AutoRegistration registration = AutoRegistration.start(discovery, instance)) {
            registration.registered().join();
            registration.update(HealthCheckConfig.defaults()::on);
            registration.update(present -> instance.withWeight(5));
            await().until(() -> registry.instances().equals(List.of(instance.withWeight(5))));
        }
    }

    @Test
    void saysThatTheRegistryNeverTakesTheInstance() {
        try (AutoRegistration registration =
                AutoRegistration.start(discovery, HealthCheckConfig.defaults().on(instance))) {
            assertThatThrownBy(() -> registration.registered().join())
                    .hasCauseInstanceOf(UnsupportedCapabilityException.class);
        }
    }
}
