package io.balsa.discovery.balance;

import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.internal.services.SettingsReader;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/**
 * Options of a {@link LoadBalancer}. Immutable.
 *
 * @param strategy how calls are distributed
 * @param zone the caller's zone, as in {@link io.balsa.statemachine.session.ServiceInstance#zone()}; empty for no preference.
 *     Calls stay in this zone while it has its share of the available instances, if callers are evenly distributed over the
 *     zones. If it has fewer, some calls go to zones with more instances. A
 *     {@linkplain CallRequest#afterFailureOf retry} prefers another zone
 * @param slowStart how long a new instance gets fewer calls than its weight says, starting with 10 %; zero for no slow start
 * @param ejection the rule by which a failing instance gets no calls for some time
 */
public record LoadBalancerConfig(
        LoadBalancingStrategy strategy, String zone, Duration slowStart, EjectionConfig ejection) {
    private static final LoadBalancerConfig DEFAULTS = new LoadBalancerConfig(
            LoadBalancingStrategy.ROUND_ROBIN, "", Duration.ofSeconds(30), EjectionConfig.defaults());

    /** @throws IllegalArgumentException if the slow start is negative */
    public LoadBalancerConfig {
        Objects.requireNonNull(strategy, "strategy");
        Objects.requireNonNull(zone, "zone");
        Objects.requireNonNull(ejection, "ejection");
        if (slowStart.isNegative()) {
            throw new IllegalArgumentException(
                    "slow_start must not be negative, as " + Durations.text(slowStart) + " is");
        }
    }

    /** Round robin over all zones, a slow start of 30 s, {@link EjectionConfig#defaults()}. */
    public static LoadBalancerConfig defaults() {
        return DEFAULTS;
    }

    /**
     * Reads the section {@code load_balancer} of a configuration: {@code strategy}, {@code zone} and {@code slow_start}. A setting
     * that is missing has its default.
     *
     * @throws IllegalArgumentException if there is another setting, or a value is wrong
     */
    public static LoadBalancerConfig parse(Map<String, String> settings) {
        SettingsReader reader = new SettingsReader(settings);
        LoadBalancingStrategy strategy = reader.read("strategy", DEFAULTS.strategy, LoadBalancingStrategy::parse);
        String zone = reader.read("zone", DEFAULTS.zone, text -> text);
        Duration slowStart = reader.read("slow_start", DEFAULTS.slowStart, Durations::parse);
        reader.end("strategy, zone, slow_start");
        return new LoadBalancerConfig(strategy, zone, slowStart, DEFAULTS.ejection);
    }

    /** The same with another strategy. */
    public LoadBalancerConfig withStrategy(LoadBalancingStrategy newStrategy) {
        return new LoadBalancerConfig(newStrategy, zone, slowStart, ejection);
    }

    /** The same for a caller in a zone. */
    public LoadBalancerConfig withZone(String newZone) {
        return new LoadBalancerConfig(strategy, newZone, slowStart, ejection);
    }

    /** The same with another slow start. */
    public LoadBalancerConfig withSlowStart(Duration newSlowStart) {
        return new LoadBalancerConfig(strategy, zone, newSlowStart, ejection);
    }

    /** The same with another rule for instances that fail. */
    public LoadBalancerConfig withEjection(EjectionConfig newEjection) {
        return new LoadBalancerConfig(strategy, zone, slowStart, newEjection);
    }
}
