package io.balsa.cap.internal.options;

import io.balsa.cap.CapKey;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.ResourceKind;
import io.balsa.cap.StrategyRules;

/** What the {@link StrategyRules} allow, and what they ask of a node. */
public final class StrategyChecks {
    /** Why a lock can't have the strategy {@code ap}. */
    public static final String WHY_NOT_AVAILABLE =
            "a lock can't be available in every part of a cluster, since two parts would each give it"
                    + " to a holder of their own; leave the strategy out, or use cp";

    private StrategyChecks() {}

    /** Whether services or maps can have a strategy. */
    public static boolean uses(StrategyRules rules, ResourceKind kind, CapStrategy strategy) {
        return rules.otherwise() == strategy
                || (kind == ResourceKind.MAP ? rules.maps() : rules.services()).containsValue(strategy);
    }

    /** Whether a node keeps maps or services that need no quorum. */
    public static boolean hasAvailableData(StrategyRules rules) {
        return uses(rules, ResourceKind.MAP, CapStrategy.AP) || uses(rules, ResourceKind.SERVICE, CapStrategy.AP);
    }

    /**
     * Checks that each part of a cluster may write a map.
     *
     * @throws IllegalArgumentException if it has another strategy than {@code ap}
     */
    public static void requireAvailable(CapOptions options, String name) {
        CapStrategy strategy = options.rules().strategyOf(ResourceKind.MAP, name);
        if (strategy != CapStrategy.AP) {
            throw new IllegalArgumentException("the map '" + name + "' has the strategy " + CapValues.nameOf(strategy)
                    + ", and maps can only be ap; keep its values in the key-values (balsa kv, or those of a session), or set "
                    + CapKey.MAPS.path() + "." + name + " to ap in the configuration of all nodes");
        }
    }
}
