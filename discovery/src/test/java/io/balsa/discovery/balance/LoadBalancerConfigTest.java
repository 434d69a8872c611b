package io.balsa.discovery.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoadBalancerConfigTest {
    @Test
    void strategiesHaveTheirNamesInConfigurations() {
        assertThat(Stream.of("round_robin", "least_connection", "random", "consistent_hash")
                        .map(LoadBalancingStrategy::parse))
                .containsExactly(LoadBalancingStrategy.values());
        assertThatThrownBy(() -> LoadBalancingStrategy.parse("fastest"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("'fastest' is not a strategy of load balancing; there are"
                        + " round_robin, least_connection, random, consistent_hash");
    }

    @Test
    void aLoadBalancerIsReadFromItsSection() {
        assertThat(LoadBalancerConfig.parse(Map.of("strategy", "random", "zone", "eu-1", "slow_start", "1m30s")))
                .isEqualTo(LoadBalancerConfig.defaults()
                        .withStrategy(LoadBalancingStrategy.RANDOM)
                        .withZone("eu-1")
                        .withSlowStart(Duration.ofSeconds(90)));
        assertThat(LoadBalancerConfig.parse(Map.of())).isEqualTo(LoadBalancerConfig.defaults());
        assertThatThrownBy(() -> LoadBalancerConfig.parse(Map.of("strategie", "random")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("there is no setting 'strategie' here; there are strategy, zone, slow_start");
    }

    @Test
    void retriesAreReadFromTheirSection() {
        assertThat(RetryConfig.parse(
                        Map.of("max_attempts", "5", "initial_delay", "100ms", "max_delay", "5s", "backoff", "1.5")))
                .isEqualTo(new RetryConfig(5, Duration.ofMillis(100), Duration.ofSeconds(5), 1.5));
        assertThat(RetryConfig.parse(Map.of("initial_delay", "10s")))
                .isEqualTo(RetryConfig.defaults().withDelays(Duration.ofSeconds(10), Duration.ofSeconds(10)));
        assertRefused("max_attempts", "many", "max_attempts: 'many' is not a number like 3");
        assertRefused("max_attempts", "0", "max_attempts must be at least 1, not 0");
        assertRefused("initial_delay", "100", "initial_delay: '100' has no unit; write 100ms, 100s or 100m");
        assertRefused("max_delay", "1ms", "max_delay must be at least initial_delay; 1ms is less than 50ms");
        assertRefused("backoff", "NaN", "backoff must be a number from 1 on, not NaN");
    }

    private static void assertRefused(String name, String value, String message) {
        assertThatThrownBy(() -> RetryConfig.parse(Map.of(name, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(message);
    }

    @Test
    void delaysGrowUpToTheMostAndDiffer() {
        RetryConfig config = new RetryConfig(9, Duration.ofMillis(100), Duration.ofMillis(500), 2);

        assertThat(Stream.of(1, 2, 3, 4, 1_000_000).map(failures -> config.delayNanos(failures, 0) / 1_000_000))
                .containsExactly(100L, 200L, 400L, 500L, 500L);
        assertThat(config.delayNanos(1, 1)).isEqualTo(50_000_000);
    }

    @Test
    void aFilterIsReadFromItsSection() {
        assertThat(InstanceFilter.parse(Map.of("healthy_only", "true", "tags", "eu, canary", "version", "2")))
                .hasToString("healthy instance of version '2' with the tags [canary, eu]");
        assertThatThrownBy(() -> InstanceFilter.parse(Map.of("healthy_only", "yes")))
                .hasMessage("healthy_only: 'yes' is neither true nor false");
    }
}
