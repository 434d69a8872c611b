package io.balsa.cap.internal.options;

import io.balsa.cap.CapKey;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.ConsistencyLevel;
import io.balsa.cap.RecoveryOptions;
import io.balsa.cap.RecoveryStrategy;
import io.balsa.cap.ResourceKind;
import io.balsa.cap.SynchronizationOptions;
import io.balsa.cap.availability.DegradationOptions;
import io.balsa.cap.availability.RateLimit;
import io.balsa.cap.availability.RateLimitOptions;
import io.balsa.cap.availability.RateLimitStrategy;
import io.balsa.cap.gossip.Copies;
import io.balsa.cap.gossip.core.Synchronization;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds the options that do less than they say, given the others. Options under an explicit {@code enabled: false} do not count. */
public final class IneffectiveOptions {
    private static final String NO_DATA =
            " affects only data with the strategy ap, and cap.maps and cap.services configure none; ";

    private final CapOptions options;
    private final Set<String> keys;
    private final List<String> warnings = new ArrayList<>();

    private IneffectiveOptions(CapOptions options, Set<String> keys) {
        this.options = options;
        this.keys = keys;
    }

    /**
     * The warnings, each with an option and the reason.
     *
     * @param keys those that the configuration sets, in any spelling
     */
    public static List<String> warnings(CapOptions options, Set<String> keys) {
        IneffectiveOptions found = new IneffectiveOptions(options, keys);
        found.checkWrites();
        found.checkReads();
        found.checkAvailability();
        found.checkRecovery();
        found.checkSynchronization();
        return List.copyOf(found.warnings);
    }

    private void checkWrites() {
        if (options.strategy() == CapStrategy.AP) {
            return;
        }
        Copies write = options.consistency().write();
        String setting = "write_consistency: " + CapValues.nameOf(write);
        if (write == Copies.ONE) {
            warnings.add(setting
                    + " affects only maps, with cap.strategy ap; locks and keys are always written to a quorum");
        } else if (hasApData() && (write == Copies.ALL || isSet(CapKey.WRITE_CONSISTENCY))) {
            warnings.add(setting
                    + " does not apply to the ap data of cap.maps and cap.services, which one node acknowledges so that it"
                    + " stays writable in a partition; only with cap.strategy ap do such writes wait for more");
        }
    }

    private void checkReads() {
        Copies read = options.consistency().read();
        String setting = "read_consistency: " + CapValues.nameOf(read);
        if (options.strategy() == CapStrategy.AP) {
            if (read != Copies.ONE) {
                warnings.add(
                        setting
                                + " applies to maps, but not to ap services or to keys at the default level, which are read from one node");
            }
        } else if (read == Copies.ONE) {
            warnings.add(setting + " affects only maps, with cap.strategy ap; for keys, choose a consistency level");
        } else if (read == Copies.ALL || isSet(CapKey.READ_CONSISTENCY)) {
            if (hasApData()) {
                warnings.add(setting
                        + " does not apply to the ap data of cap.maps and cap.services, which is read from one node so that"
                        + " it stays readable in a partition; only with cap.strategy ap are maps read from more");
            }
            if (options.consistency().level() != ConsistencyLevel.STRONG) {
                warnings.add(
                        setting
                                + " applies only to strong reads, since one node serves the others; set consistency.level to strong");
            }
        }
    }

    private void checkAvailability() {
        DegradationOptions degradation = options.availability().degradation();
        if (degradation.isAutomatic() && degradation.threshold() >= 1) {
            warnings.add("degradation_threshold: 1 can't be exceeded, so auto_degradation has no effect; lower it");
        }
        RateLimitOptions limits = options.availability().rateLimit();
        if (isSet(CapKey.RATE_LIMIT_STRATEGY)
                && !isSet(CapKey.REQUESTS_PER_SECOND)
                && !isSet(CapKey.CLIENT_REQUESTS_PER_SECOND)) {
            warnings.add("rate_limit.strategy has no effect without a limit; set requests_per_second");
        }
        if (limits.strategy() == RateLimitStrategy.SLIDING_WINDOW) {
            limits.total().ifPresent(limit -> checkSlidingWindow("", limit));
            limits.perClient().ifPresent(limit -> checkSlidingWindow("client_", limit));
        }
    }

    private void checkSlidingWindow(String prefix, RateLimit limit) {
        int needed = RateLimit.of(limit.requestsPerSecond()).burstSize();
        if (limit.burstSize() < needed) {
            warnings.add(prefix
                    + "requests_per_second can't be reached, since sliding_window admits one burst per 100 ms; raise "
                    + prefix + "burst_size to " + needed);
        }
    }

    private void checkRecovery() {
        RecoveryOptions recovery = options.recovery();
        if (!recovery.isAutomatic()) {
            warnings.add(
                    "auto_recovery: false does not keep a node from catching up, merging its maps and serving after a partition,"
                            + " since the quorum may need it; it only reports the mode degraded, and defers recovery_strategy, until 'balsa cap recover'");
        }
        if (recovery.strategy() == RecoveryStrategy.STATE_TRANSFER && !hasApData()) {
            warnings.add("recovery_strategy: state_transfer" + NO_DATA
                    + "Raft sends a snapshot only if its log lacks the entries");
        }
        if (recovery.merge() != RecoveryOptions.DEFAULT.merge()
                && !StrategyChecks.uses(options.rules(), ResourceKind.MAP, CapStrategy.AP)) {
            warnings.add(
                    "data_merge_strategy affects only maps with the strategy ap, and cap.maps configures none; ap services always"
                            + " merge as conflict_free, and the Raft log has no conflicts");
        }
    }

    private void checkSynchronization() {
        SynchronizationOptions synchronization = options.synchronization();
        if (!hasApData() && !synchronization.equals(SynchronizationOptions.DEFAULT)) {
            warnings.add("data_sync_strategy or data_synchronization" + NO_DATA
                    + "Raft sends the missing entries, or a snapshot");
        } else if (synchronization.strategy() != Synchronization.DELTA
                && synchronization.batchSize() != SynchronizationOptions.DEFAULT.batchSize()) {
            warnings.add("batch_size does not limit the ranges of keys that the strategy "
                    + CapValues.nameOf(synchronization.strategy())
                    + " sends, which are compared whole; remove it, or use delta");
        }
        if (!isSet(CapKey.COMPRESSION_ENABLED)
                && (isSet(CapKey.COMPRESSION_ALGORITHM) || isSet(CapKey.COMPRESSION_LEVEL))) {
            warnings.add(
                    "compression.algorithm and compression.level have no effect, since compression is off by default; set compression.enabled");
        }
    }

    private boolean hasApData() {
        return StrategyChecks.hasAvailableData(options.rules());
    }

    private boolean isSet(CapKey key) {
        return CapValues.spellings(key).anyMatch(keys::contains);
    }
}
