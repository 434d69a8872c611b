package io.balsa.cap;

import io.balsa.cap.availability.AvailabilityOptions;
import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.internal.options.CapOptionsReader;
import io.balsa.cap.internal.options.CapValues;
import java.util.Map;
import java.util.Objects;

/**
 * What a cluster does when the network falls apart, and when there is too much to do. {@link CapKey} names the options as configuration
 * files have them.
 */
public record CapOptions(
        CapStrategy strategy,
        StrategyRules rules,
        ConsistencyOptions consistency,
        AvailabilityOptions availability,
        DetectionOptions detection,
        RecoveryOptions recovery,
        SynchronizationOptions synchronization) {
    public CapOptions {
        Objects.requireNonNull(strategy, "strategy");
        Objects.requireNonNull(rules, "rules");
        Objects.requireNonNull(consistency, "consistency");
        Objects.requireNonNull(availability, "availability");
        Objects.requireNonNull(detection, "detection");
        Objects.requireNonNull(recovery, "recovery");
        Objects.requireNonNull(synchronization, "synchronization");
    }

    /** The usual options of a strategy. */
    public static CapOptions of(CapStrategy strategy) {
        return read(Map.of(CapKey.STRATEGY.path(), CapValues.nameOf(strategy)));
    }

    /**
     * Reads options as a configuration file has them.
     *
     * @param texts by their whole keys, such as {@code cap.strategy}, or {@code cap.services.cache-} for the services whose names begin
     *     with {@code cache-}; options that are left out have their usual values. {@link CapKey#aliases} are accepted too
     * @throws CapOptionException if there is no such option, its value is wrong, or its aliases disagree; the message says what is possible
     */
    public static CapOptions read(Map<String, String> texts) {
        return CapOptionsReader.read(texts, CapOptionException::new);
    }
}
