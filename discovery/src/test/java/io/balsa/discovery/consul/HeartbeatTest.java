package io.balsa.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kiwiproject.consul.model.agent.Registration.RegCheck;

@Tag("slow")
@Tag("full")
class HeartbeatTest {
    private static final ServiceInstance INSTANCE = ServiceInstance.of("orders", "a/1", "10.0.0.1", 80);
    private static final Instant TIME = Instant.parse("2026-01-02T03:04:05.5Z");

    private static RegCheck check(ServiceInstance instance) {
        return Heartbeat.of(instance, TIME, "p1")
                .check(ConsulDiscoveryOptions.defaults()
                        .withTtl(Duration.ofMillis(1_500))
                        .withDeregisterAfter(Duration.ofMinutes(2)));
    }

    @Test
    void letsConsulForgetASilentInstance() {
        RegCheck check = check(INSTANCE);
        assertThat(check.getId()).contains("service:orders:a%2F1");
        assertThat(check.getTtl()).contains("1500ms");
        assertThat(check.getDeregisterCriticalServiceAfter()).contains("120s");
        assertThat(check.getNotes()).contains("Registered at 2026-01-02T03:04:05.500000Z by p1, as healthy");
    }

    @Test
    void doesNotLetConsulForgetAnInstanceThatSaysItIsUnhealthy() {
        RegCheck check = check(INSTANCE.withStatus(ServiceStatus.UNHEALTHY));
        assertThat(check.getStatus()).contains("critical");
        assertThat(check.getDeregisterCriticalServiceAfter()).contains("86400s");
    }

    @Test
    void ordersRegistrationsByTheirTime() {
        String before = Heartbeat.of(INSTANCE, TIME, "p1").notes();
        assertThat(Heartbeat.of(INSTANCE, TIME.plusNanos(1_000), "p1").notes()).isGreaterThan(before);
        assertThat(Heartbeat.of(INSTANCE, TIME.plusSeconds(500_000), "p1").notes())
                .isGreaterThan(before);
    }
}
