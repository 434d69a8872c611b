package io.balsa.discovery.balance;

import io.balsa.statemachine.internal.services.CheckSettings;
import io.balsa.statemachine.session.ServiceInstance;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The health check of an instance by the cluster. An instance requests it by its metadata:
 * {@code check=http path=/health interval=5s}. Immutable.
 *
 * @param kind the type of the check
 * @param interval the time from one check to the next
 * @param timeout the longest time of a check, up to the status of the answer
 * @param threshold how many failed checks in a row make the instance unhealthy, and how many successful ones make it healthy
 *     again
 * @param path the path of an HTTP check, which succeeds with a status from 200 to 299
 */
public record HealthCheckConfig(Kind kind, Duration interval, Duration timeout, int threshold, String path) {
    /** The metadata key for the check. */
    public static final String METADATA_KEY = CheckSettings.METADATA_KEY;

    private static final HealthCheckConfig DEFAULTS = from(CheckSettings.DEFAULTS);

    /** The types of checks. */
    public enum Kind {
        /** Opens a connection. */
        TCP,
        /** Sends a GET request. */
        HTTP
    }

    /** @throws IllegalArgumentException if a value is out of its range */
    public HealthCheckConfig {
        Objects.requireNonNull(kind, "kind");
        CheckSettings.requireRanges(interval, timeout, threshold, path);
    }

    /** HTTP, each 10 s, 2 s for an answer, 3 in a row, path {@code /}. */
    public static HealthCheckConfig defaults() {
        return DEFAULTS;
    }

    /**
     * The check that an instance requests.
     *
     * @param otherwise the values for missing settings
     * @return empty if it requests no check
     * @throws IllegalArgumentException if the text in its metadata is invalid
     */
    public static Optional<HealthCheckConfig> of(ServiceInstance instance, HealthCheckConfig otherwise) {
        return Optional.ofNullable(instance.metadata().get(METADATA_KEY)).map(text -> parse(text, otherwise));
    }

    /**
     * Reads the section {@code health_check} of an application's configuration: {@code interval}, {@code timeout}, {@code threshold}
     * and {@code path}. A setting that is missing has its default.
     *
     * @throws IllegalArgumentException if there is another setting, or a value is wrong
     */
    public static HealthCheckConfig parse(Map<String, String> settings) {
        return from(CheckSettings.DEFAULTS.overriddenBy(settings));
    }

    /** Reads {@code tcp} or {@code http}, with settings after it: {@code http path=/health interval=5s timeout=1s threshold=2}. */
    static HealthCheckConfig parse(String text, HealthCheckConfig otherwise) {
        return from(new CheckSettings(
                        otherwise.kind == Kind.HTTP,
                        otherwise.interval,
                        otherwise.timeout,
                        otherwise.threshold,
                        otherwise.path)
                .overriddenBy(text));
    }

    private static HealthCheckConfig from(CheckSettings settings) {
        return new HealthCheckConfig(
                settings.isHttp() ? Kind.HTTP : Kind.TCP,
                settings.interval(),
                settings.timeout(),
                settings.threshold(),
                settings.path());
    }

    /** The same check of another kind. */
    public HealthCheckConfig withKind(Kind newKind) {
        return new HealthCheckConfig(newKind, interval, timeout, threshold, path);
    }

    /** The same with another time between two checks: from 100 ms to an hour. */
    public HealthCheckConfig withInterval(Duration newInterval) {
        return new HealthCheckConfig(kind, newInterval, timeout, threshold, path);
    }

    /** The same with another time for a check: from 100 ms to 5 s. */
    public HealthCheckConfig withTimeout(Duration newTimeout) {
        return new HealthCheckConfig(kind, interval, newTimeout, threshold, path);
    }

    /** The same with another number of equal results in a row: from 1 to 1,000. */
    public HealthCheckConfig withThreshold(int newThreshold) {
        return new HealthCheckConfig(kind, interval, timeout, newThreshold, path);
    }

    /** The same with another path, for an HTTP check. */
    public HealthCheckConfig withPath(String newPath) {
        return new HealthCheckConfig(kind, interval, timeout, threshold, newPath);
    }

    /** Adds this check to an instance. */
    public ServiceInstance on(ServiceInstance instance) {
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        metadata.put(METADATA_KEY, toString());
        return instance.withMetadata(metadata);
    }

    /** The text for the metadata of an instance. */
    @Override
    public String toString() {
        return (kind == Kind.TCP ? "tcp" : "http path=" + path) + " interval=" + interval.toMillis() + "ms timeout="
                + timeout.toMillis() + "ms threshold=" + threshold;
    }
}
