package io.balsa.cap.internal.options;

import io.balsa.cap.CapKey;
import io.balsa.cap.CapOptionException;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.ConsistencyOptions;
import io.balsa.cap.RecoveryOptions;
import io.balsa.cap.StrategyRules;
import io.balsa.cap.SynchronizationOptions;
import io.balsa.cap.availability.AvailabilityOptions;
import io.balsa.cap.availability.DegradationOptions;
import io.balsa.cap.availability.RateLimit;
import io.balsa.cap.availability.RateLimitOptions;
import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.Copies;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Reads the section {@code cap} of a configuration, and fills in the defaults. */
public final class CapOptionsReader {
    private static final int MAX_NODES = 100;

    private CapOptionsReader() {}

    /**
     * Reads options by their whole keys.
     *
     * @param exceptions creates the exception for a key and its problem
     */
    public static CapOptions read(
            Map<String, String> texts, BiFunction<String, String, CapOptionException> exceptions) {
        CapValues values = new CapValues(texts, exceptions);
        CapStrategy strategy = values.choice(CapKey.STRATEGY, CapStrategy.CP);
        return new CapOptions(
                strategy,
                new StrategyRules(strategy, values.strategies(CapKey.SERVICES), values.strategies(CapKey.MAPS)),
                readConsistency(values, strategy),
                readAvailability(values, strategy),
                readDetection(values),
                readRecovery(values),
                readSynchronization(values));
    }

    private static ConsistencyOptions readConsistency(CapValues values, CapStrategy strategy) {
        ConsistencyOptions usual = ConsistencyOptions.of(strategy);
        ConsistencyLevel level = values.choice(CapKey.LEVEL, usual.level());
        if (strategy == CapStrategy.AP && level == ConsistencyLevel.STRONG) {
            throw values.wrong(
                    CapKey.LEVEL,
                    "'strong' is impossible with cap.strategy ap: a part that can't reach the others would answer with old values; use cp,"
                            + " or give a strategy to the services and maps that need it (cap.services, cap.maps)");
        }
        return values.together(
                () -> new ConsistencyOptions(
                        level,
                        values.number(CapKey.REPLICATION_FACTOR, usual.replicationFactor(), 1, MAX_NODES),
                        values.choice(CapKey.WRITE_CONSISTENCY, usual.write()),
                        values.choice(CapKey.READ_CONSISTENCY, usual.read())),
                values.choice(CapKey.WRITE_CONSISTENCY, usual.write()) == Copies.ONE
                        ? CapKey.WRITE_CONSISTENCY
                        : CapKey.READ_CONSISTENCY,
                CapKey.LEVEL);
    }

    private static AvailabilityOptions readAvailability(CapValues values, CapStrategy strategy) {
        DegradationOptions usual = DegradationOptions.DEFAULT;
        // A degraded node may answer with old values. With the other strategies it does so only if that was asked for.
        boolean isAutomatic = strategy == CapStrategy.AP
                || values.has(CapKey.DEGRADATION_STRATEGY)
                || values.has(CapKey.DEGRADATION_THRESHOLD);
        DegradationOptions degradation = new DegradationOptions(
                values.flag(CapKey.AUTO_DEGRADATION, isAutomatic),
                values.share(CapKey.DEGRADATION_THRESHOLD, usual.threshold()),
                values.choice(CapKey.DEGRADATION_STRATEGY, usual.strategy()),
                values.duration(
                        CapKey.DEGRADATION_WINDOW,
                        usual.window(),
                        DegradationOptions.MIN_WINDOW,
                        DegradationOptions.LONGEST),
                values.duration(
                        CapKey.SLOW_REQUEST, usual.slowRequest(), Duration.ofMillis(1), DegradationOptions.LONGEST));
        RateLimitOptions rateLimit = new RateLimitOptions(
                values.choice(CapKey.RATE_LIMIT_STRATEGY, RateLimitOptions.NONE.strategy()),
                readLimit(values, CapKey.REQUESTS_PER_SECOND, CapKey.BURST_SIZE),
                readLimit(values, CapKey.CLIENT_REQUESTS_PER_SECOND, CapKey.CLIENT_BURST_SIZE));
        return new AvailabilityOptions(
                values.number(CapKey.MIN_AVAILABLE_NODES, 1, 1, MAX_NODES), degradation, rateLimit);
    }

    private static Optional<RateLimit> readLimit(CapValues values, CapKey rateKey, CapKey burstKey) {
        int rate = values.number(rateKey, 0, 0, RateLimit.MAX);
        if (rate == 0) {
            if (values.has(burstKey)) {
                throw values.wrong(burstKey, "has no effect without " + rateKey.path() + "; set that, too");
            }
            return Optional.empty();
        }
        int usualBurst = RateLimit.of(rate).burstSize();
        return Optional.of(new RateLimit(rate, values.number(burstKey, usualBurst, 1, RateLimit.MAX)));
    }

    private static DetectionOptions readDetection(CapValues values) {
        DetectionOptions usual = DetectionOptions.DEFAULT;
        int suspicion = values.number(
                CapKey.SUSPICION_THRESHOLD, usual.suspicionThreshold(), 1, DetectionOptions.MAX_THRESHOLD);
        int failure =
                values.number(CapKey.FAILURE_THRESHOLD, usual.failureThreshold(), 1, DetectionOptions.MAX_THRESHOLD);
        CapKey[] blamed = failure < suspicion
                ? new CapKey[] {CapKey.FAILURE_THRESHOLD, CapKey.SUSPICION_THRESHOLD}
                : new CapKey[] {CapKey.DETECTION_TIMEOUT, CapKey.DETECTION_INTERVAL, CapKey.DETECTION_STRATEGY};
        return values.together(
                () -> new DetectionOptions(
                        values.choice(CapKey.DETECTION_STRATEGY, usual.strategy()),
                        values.duration(
                                CapKey.DETECTION_INTERVAL,
                                usual.interval(),
                                DetectionOptions.MIN_INTERVAL,
                                DetectionOptions.MAX_INTERVAL),
                        values.duration(
                                CapKey.DETECTION_TIMEOUT,
                                usual.timeout(),
                                Duration.ofMillis(1),
                                DetectionOptions.MAX_INTERVAL),
                        suspicion,
                        failure),
                blamed);
    }

    private static RecoveryOptions readRecovery(CapValues values) {
        RecoveryOptions usual = RecoveryOptions.DEFAULT;
        return new RecoveryOptions(
                values.flag(CapKey.AUTO_RECOVERY, usual.isAutomatic()),
                values.choice(CapKey.RECOVERY_STRATEGY, usual.strategy()),
                values.choice(CapKey.DATA_MERGE_STRATEGY, usual.merge()),
                values.duration(
                        CapKey.RECOVERY_TIMEOUT,
                        usual.timeout(),
                        CapOptionBounds.MIN_RECOVERY_TIMEOUT,
                        CapOptionBounds.MAX_RECOVERY_TIMEOUT));
    }

    private static SynchronizationOptions readSynchronization(CapValues values) {
        SynchronizationOptions usual = SynchronizationOptions.DEFAULT;
        Compression.Algorithm algorithm = values.choice(
                CapKey.COMPRESSION_ALGORITHM,
                Compression.Algorithm.ZSTD,
                List.of(Compression.Algorithm.ZSTD, Compression.Algorithm.LZ4));
        // Checked also while it is switched off.
        Compression compression = values.together(
                () -> new Compression(
                        algorithm, values.number(CapKey.COMPRESSION_LEVEL, algorithm.usualLevel(), 0, 22)),
                CapKey.COMPRESSION_LEVEL);
        return new SynchronizationOptions(
                values.choice(CapKey.SYNCHRONIZATION_STRATEGY, usual.strategy()),
                values.duration(
                        CapKey.SYNCHRONIZATION_INTERVAL,
                        usual.interval(),
                        CapOptionBounds.MIN_SYNCHRONIZATION_INTERVAL,
                        CapOptionBounds.MAX_SYNCHRONIZATION_INTERVAL),
                values.number(CapKey.BATCH_SIZE, usual.batchSize(), 1, CapOptionBounds.MAX_BATCH_SIZE),
                values.flag(CapKey.COMPRESSION_ENABLED, false) ? compression : Compression.NONE);
    }
}
