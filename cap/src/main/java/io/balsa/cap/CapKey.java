package io.balsa.cap;

import java.util.List;

/** Every {@code cap} option. {@code docs/reference/cap.md} says what each of them means. */
public enum CapKey {
    STRATEGY("cap.strategy", "`cp`, `ap` or `ca`", "cp"),
    SERVICES("cap.services", "mapping of prefixes to `cp` or `ap`", "none"),
    MAPS("cap.maps", "mapping of prefixes to `cp` or `ap`", "none"),
    LEVEL("cap.consistency.level", "`strong`, `weak` or `eventual`", "`strong`; `eventual` with the strategy `ap`"),
    REPLICATION_FACTOR("cap.consistency.replication_factor", "whole number, 1 to 100", "1"),
    WRITE_CONSISTENCY(
            "cap.consistency.write_consistency", "`one`, `quorum` or `all`", "`quorum`; `one` with the strategy `ap`"),
    READ_CONSISTENCY(
            "cap.consistency.read_consistency", "`one`, `quorum` or `all`", "`quorum`; `one` with the strategy `ap`"),
    MIN_AVAILABLE_NODES("cap.availability.min_available_nodes", "whole number, 1 to 100", "1"),
    AUTO_DEGRADATION(
            "cap.availability.degradation.auto_degradation",
            "`true` or `false`",
            "`true` with the strategy `ap`, and if `degradation_strategy` or `degradation_threshold` is set"),
    DEGRADATION_THRESHOLD("cap.availability.degradation.degradation_threshold", "number above 0, up to 1", "0.5"),
    DEGRADATION_STRATEGY(
            "cap.availability.degradation.degradation_strategy",
            "`cache_only`, `read_replica` or `fallback`",
            "read_replica"),
    DEGRADATION_WINDOW("cap.availability.degradation.window", "duration, `100ms` to `10m`", "10s"),
    SLOW_REQUEST("cap.availability.degradation.slow_request", "duration, `1ms` to `10m`", "1s"),
    REQUESTS_PER_SECOND("cap.availability.rate_limit.requests_per_second", "whole number, 0 to 10000000", "0"),
    BURST_SIZE(
            "cap.availability.rate_limit.burst_size",
            "whole number, 1 to 10000000",
            "a tenth of `requests_per_second`"),
    RATE_LIMIT_STRATEGY(
            "cap.availability.rate_limit.strategy",
            "`token_bucket`, `sliding_window` or `leaky_bucket`",
            "token_bucket"),
    CLIENT_REQUESTS_PER_SECOND(
            "cap.availability.rate_limit.client_requests_per_second", "whole number, 0 to 10000000", "0"),
    CLIENT_BURST_SIZE(
            "cap.availability.rate_limit.client_burst_size",
            "whole number, 1 to 10000000",
            "a tenth of `client_requests_per_second`"),
    DETECTION_STRATEGY(
            "cap.partition_tolerance.partition_detection.strategy", "`heartbeat`, `ping` or `gossip`", "heartbeat"),
    DETECTION_INTERVAL("cap.partition_tolerance.partition_detection.interval", "duration, `10ms` to `1m`", "500ms"),
    DETECTION_TIMEOUT(
            "cap.partition_tolerance.partition_detection.timeout",
            "duration, `1ms` to `1m`; at most the interval with `ping`, and half of it with `gossip`",
            "200ms"),
    SUSPICION_THRESHOLD(
            "cap.partition_tolerance.partition_detection.suspicion_threshold", "whole number, 1 to 100", "2"),
    FAILURE_THRESHOLD(
            "cap.partition_tolerance.partition_detection.failure_threshold",
            "whole number, from `suspicion_threshold` to 100",
            "4"),
    AUTO_RECOVERY("cap.partition_tolerance.partition_recovery.auto_recovery", "`true` or `false`", "true"),
    RECOVERY_STRATEGY(
            "cap.partition_tolerance.partition_recovery.recovery_strategy",
            "`leader_election`, `data_sync` or `state_transfer`",
            "data_sync"),
    DATA_MERGE_STRATEGY(
            "cap.partition_tolerance.partition_recovery.data_merge_strategy",
            "`last_write_wins`, `version_vector` or `conflict_free`",
            "last_write_wins"),
    RECOVERY_TIMEOUT("cap.partition_tolerance.partition_recovery.recovery_timeout", "duration, `100ms` to `1h`", "1m"),
    SYNCHRONIZATION_STRATEGY(
            "cap.partition_tolerance.data_synchronization.strategy", "`full`, `delta` or `snapshot`", "delta"),
    SYNCHRONIZATION_INTERVAL(
            "cap.partition_tolerance.data_synchronization.interval", "duration, `10ms` to `10m`", "1s"),
    BATCH_SIZE("cap.partition_tolerance.data_synchronization.batch_size", "whole number, 1 to 100000", "1000"),
    COMPRESSION_ENABLED(
            "cap.partition_tolerance.data_synchronization.compression.enabled", "`true` or `false`", "false"),
    COMPRESSION_ALGORITHM(
            "cap.partition_tolerance.data_synchronization.compression.algorithm", "`zstd` or `lz4`", "zstd"),
    COMPRESSION_LEVEL(
            "cap.partition_tolerance.data_synchronization.compression.level",
            "whole number, 1 to 22 for `zstd`, 0 to 17 for `lz4`",
            "3 for `zstd`, 0 for `lz4`");

    private final String path;
    private final String type;
    private final String defaultText;

    CapKey(String path, String type, String defaultText) {
        this.path = path;
        this.type = type;
        this.defaultText = defaultText;
    }

    /** The whole key, from {@code cap.} on. */
    public String path() {
        return path;
    }

    /** Other keys for the same option, in the sections {@code consistency} and {@code fault_tolerance}. */
    public List<String> aliases() {
        return switch (this) {
            case LEVEL -> List.of("consistency.level");
            case REPLICATION_FACTOR -> List.of("consistency.replication_factor", "fault_tolerance.replicas");
            case WRITE_CONSISTENCY -> List.of("consistency.write_consistency");
            case READ_CONSISTENCY -> List.of("consistency.read_consistency");
            case DETECTION_INTERVAL -> List.of("fault_tolerance.failure_detection.heartbeat_interval");
            case DETECTION_TIMEOUT -> List.of("fault_tolerance.failure_detection.timeout");
            case SUSPICION_THRESHOLD -> List.of("fault_tolerance.failure_detection.suspicion_threshold");
            case FAILURE_THRESHOLD -> List.of("fault_tolerance.failure_detection.failure_threshold");
            case AUTO_RECOVERY -> List.of("fault_tolerance.recovery.auto_recovery");
            case RECOVERY_TIMEOUT -> List.of("fault_tolerance.recovery.recovery_timeout");
            case SYNCHRONIZATION_STRATEGY -> List.of("fault_tolerance.recovery.data_sync_strategy");
            default -> List.of();
        };
    }

    /** What kind of value it takes, in words. */
    public String type() {
        return type;
    }

    /** The value without the option, or in words what it is derived from. */
    public String defaultText() {
        return defaultText;
    }

    /** Whether the keys below this one are free: prefixes of names. */
    public boolean isMapping() {
        return this == SERVICES || this == MAPS;
    }
}
