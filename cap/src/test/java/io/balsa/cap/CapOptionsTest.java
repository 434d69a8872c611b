package io.balsa.cap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cap.availability.DegradationStrategy;
import io.balsa.cap.availability.RateLimit;
import io.balsa.cap.availability.RateLimitStrategy;
import io.balsa.cap.detection.DetectionOptions;
import io.balsa.cap.detection.DetectionStrategy;
import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Synchronization;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

public class CapOptionsTest {
    /** Options by their keys and values, one after the other. */
    public static CapOptions read(String... keysAndValues) {
        Map<String, String> texts = new HashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            texts.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return CapOptions.read(texts);
    }

    private static void assertRefused(String message, String... keysAndValues) {
        assertThatThrownBy(() -> read(keysAndValues))
                .isInstanceOf(CapOptionException.class)
                .hasMessageContaining(message)
                .hasMessageStartingWith("cap.");
    }

    @Test
    void aFlagIgnoresCase() {
        String key = "cap.availability.degradation.auto_degradation";
        assertThat(read(key, "TRUE")).usingRecursiveComparison().isEqualTo(read(key, "true"));
        assertThat(read(key, "False")).usingRecursiveComparison().isEqualTo(read(key, "false"));
    }

    @Test
    void eachOptionIsRead() {
        CapOptions options = read(
                "cap.strategy", "ap",
                "cap.services.pay-", "cp",
                "cap.maps.", "cp",
                "cap.consistency.level", "weak",
                "cap.consistency.replication_factor", "3",
                "cap.consistency.write_consistency", "all",
                "cap.consistency.read_consistency", "quorum",
                "cap.availability.min_available_nodes", "2",
                "cap.availability.degradation.auto_degradation", "false",
                "cap.availability.degradation.degradation_threshold", "0.25",
                "cap.availability.degradation.degradation_strategy", "cache_only",
                "cap.availability.degradation.window", "1m30s",
                "cap.availability.degradation.slow_request", "50ms",
                "cap.availability.rate_limit.requests_per_second", "1000",
                "cap.availability.rate_limit.burst_size", "7",
                "cap.availability.rate_limit.strategy", "leaky_bucket",
                "cap.availability.rate_limit.client_requests_per_second", "50",
                "cap.availability.rate_limit.client_burst_size", "8",
                "cap.partition_tolerance.partition_detection.strategy", "gossip",
                "cap.partition_tolerance.partition_detection.interval", "300ms",
                "cap.partition_tolerance.partition_detection.timeout", "90ms",
                "cap.partition_tolerance.partition_detection.suspicion_threshold", "3",
                "cap.partition_tolerance.partition_detection.failure_threshold", "5",
                "cap.partition_tolerance.partition_recovery.auto_recovery", "false",
                "cap.partition_tolerance.partition_recovery.recovery_strategy", "state_transfer",
                "cap.partition_tolerance.partition_recovery.data_merge_strategy", "version_vector",
                "cap.partition_tolerance.partition_recovery.recovery_timeout", "2m",
                "cap.partition_tolerance.data_synchronization.strategy", "snapshot",
                "cap.partition_tolerance.data_synchronization.interval", "5s",
                "cap.partition_tolerance.data_synchronization.batch_size", "12",
                "cap.partition_tolerance.data_synchronization.compression.enabled", "true",
                "cap.partition_tolerance.data_synchronization.compression.algorithm", "lz4",
                "cap.partition_tolerance.data_synchronization.compression.level", "9");

        assertThat(options.strategy()).isEqualTo(CapStrategy.AP);
        assertThat(options.rules())
                .isEqualTo(
                        new StrategyRules(CapStrategy.AP, Map.of("pay-", CapStrategy.CP), Map.of("", CapStrategy.CP)));
        assertThat(options.consistency())
                .isEqualTo(new ConsistencyOptions(ConsistencyLevel.WEAK, 3, Copies.ALL, Copies.QUORUM));
        assertThat(options.availability().minAvailableNodes()).isEqualTo(2);
        assertThat(options.availability().degradation()).satisfies(degradation -> {
            assertThat(degradation.isAutomatic()).isFalse();
            assertThat(degradation.threshold()).isEqualTo(0.25);
            assertThat(degradation.strategy()).isEqualTo(DegradationStrategy.CACHE_ONLY);
            assertThat(degradation.window()).isEqualTo(Duration.ofSeconds(90));
            assertThat(degradation.slowRequest()).isEqualTo(Duration.ofMillis(50));
        });
        assertThat(options.availability().rateLimit()).satisfies(limits -> {
            assertThat(limits.strategy()).isEqualTo(RateLimitStrategy.LEAKY_BUCKET);
            assertThat(limits.total()).contains(new RateLimit(1_000, 7));
            assertThat(limits.perClient()).contains(new RateLimit(50, 8));
        });
        assertThat(options.detection())
                .isEqualTo(new DetectionOptions(
                        DetectionStrategy.GOSSIP, Duration.ofMillis(300), Duration.ofMillis(90), 3, 5));
        assertThat(options.recovery())
                .isEqualTo(new RecoveryOptions(
                        false, RecoveryStrategy.STATE_TRANSFER, MergeStrategy.VERSION_VECTOR, Duration.ofMinutes(2)));
        assertThat(options.synchronization())
                .isEqualTo(new SynchronizationOptions(
                        Synchronization.SNAPSHOT,
                        Duration.ofSeconds(5),
                        12,
                        new Compression(Compression.Algorithm.LZ4, 9)));
    }

    @Test
    void theUsualOptionsSuitTheStrategy() {
        assertThat(CapOptions.of(CapStrategy.CP).consistency())
                .isEqualTo(new ConsistencyOptions(ConsistencyLevel.STRONG, 1, Copies.QUORUM, Copies.QUORUM));
        assertThat(CapOptions.of(CapStrategy.AP).consistency())
                .isEqualTo(new ConsistencyOptions(ConsistencyLevel.EVENTUAL, 1, Copies.ONE, Copies.ONE));
        assertThat(read("cap.availability.rate_limit.requests_per_second", "500")
                        .availability()
                        .rateLimit()
                        .total())
                .contains(new RateLimit(500, 50));
    }

    /** A degraded node may answer with old values. */
    @Test
    void withCpANodeDegradesByItselfOnlyIfThatWasAskedFor() {
        assertThat(read().availability().degradation().isAutomatic()).isFalse();
        assertThat(read("cap.strategy", "ap").availability().degradation().isAutomatic())
                .isTrue();
        assertThat(read("cap.availability.degradation.degradation_threshold", "0.4")
                        .availability()
                        .degradation()
                        .isAutomatic())
                .isTrue();
    }

    @Test
    void anUnknownKeyIsRefusedWithThoseThatExist() {
        assertRefused("cap.consistency has level, replication_factor", "cap.consistency.levl", "strong");
        assertRefused("cap has strategy, services, maps, consistency", "cap.partition", "x");
        assertRefused("cap.availability has min_available_nodes", "cap.availability.limits.burst", "1");
    }

    @Test
    void anUnknownValueIsRefusedWithThoseThatExist() {
        assertRefused("'cap' is not one of cp, ap, ca", "cap.strategy", "cap");
        assertRefused("expected a whole number, 1 to 100", "cap.availability.min_available_nodes", "0");
        assertRefused("expected a whole number", "cap.consistency.replication_factor", "many");
        assertRefused("expected a duration, 10ms to 1m", "cap.partition_tolerance.partition_detection.interval", "5");
        assertRefused("expected a duration", "cap.availability.degradation.window", "1h");
        assertRefused("expected a number above 0", "cap.availability.degradation.degradation_threshold", "1.5");
        assertRefused("neither true nor false", "cap.availability.degradation.auto_degradation", "yes");
        assertRefused("from 1 to 22", "cap.partition_tolerance.data_synchronization.compression.level", "0");
        assertRefused(
                "'none' is not one of zstd, lz4",
                "cap.partition_tolerance.data_synchronization.compression.algorithm",
                "none");
        assertRefused("'ca' is for a whole cluster", "cap.services.x", "ca");
    }

    @Test
    void valuesThatContradictEachOtherAreRefusedWithTheReason() {
        assertRefused(
                "write_consistency: 'one': one node can't give the level strong",
                "cap.consistency.level",
                "strong",
                "cap.consistency.write_consistency",
                "one");
        assertRefused("read_consistency: 'one': one node can't", "cap.consistency.read_consistency", "one");
        assertRefused("impossible with cap.strategy ap", "cap.strategy", "ap", "cap.consistency.level", "strong");
        assertRefused(
                "partition_detection.timeout: '400ms'",
                "cap.partition_tolerance.partition_detection.strategy",
                "gossip",
                "cap.partition_tolerance.partition_detection.timeout",
                "400ms");
        assertRefused("failure_threshold: '1'", "cap.partition_tolerance.partition_detection.failure_threshold", "1");
        assertRefused("has no effect without", "cap.availability.rate_limit.burst_size", "10");
    }

    @Test
    void theLongestRuleCountsAndLocksAreNeverAvailable() {
        StrategyRules rules = read("cap.services.a", "ap", "cap.services.a.b", "cp", "cap.maps.a", "ap")
                .rules();

        assertThat(rules.strategyOf(ResourceKind.SERVICE, "x")).isEqualTo(CapStrategy.CP);
        assertThat(rules.strategyOf(ResourceKind.SERVICE, "a.c")).isEqualTo(CapStrategy.AP);
        assertThat(rules.strategyOf(ResourceKind.SERVICE, "a.b.c")).isEqualTo(CapStrategy.CP);
        assertThat(rules.strategyOf(ResourceKind.MAP, "a.b.c")).isEqualTo(CapStrategy.AP);
        assertThat(rules.strategyOf(ResourceKind.MAP, "a", CapStrategy.CP)).isEqualTo(CapStrategy.CP);
        assertThat(CapOptions.of(CapStrategy.AP).rules().strategyOf(ResourceKind.LOCK, "a"))
                .isEqualTo(CapStrategy.CP);
        assertThatThrownBy(() -> rules.strategyOf(ResourceKind.LOCK, "job", CapStrategy.AP))
                .hasMessageContaining("lock 'job': a lock can't be available in every part");
        assertRefused("a lock can't be available in every part", "cap.locks.job", "ap");
    }

    @Test
    void aClusterWithFewerNodesThanCopiesIsRefused() {
        ConsistencyOptions options =
                read("cap.consistency.replication_factor", "3").consistency();

        options.requireNodes(3);
        assertThatThrownBy(() -> options.requireNodes(2)).hasMessageContaining("3 copies need as many nodes");
    }
}
