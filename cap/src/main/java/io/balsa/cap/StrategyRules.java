package io.balsa.cap;

import io.balsa.cap.internal.options.StrategyChecks;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Which strategy a lock, a service or a map has. The rule with the longest prefix of the name counts.
 *
 * @param otherwise for names without a rule
 * @param services strategies by the prefix of a service's name
 * @param maps strategies by the prefix of a map's name
 */
public record StrategyRules(CapStrategy otherwise, Map<String, CapStrategy> services, Map<String, CapStrategy> maps) {
    public StrategyRules {
        Objects.requireNonNull(otherwise, "otherwise");
        services = Map.copyOf(services);
        maps = Map.copyOf(maps);
    }

    /** The strategy that the rules give. A lock is never {@link CapStrategy#AP}. */
    public CapStrategy strategyOf(ResourceKind kind, String name) {
        return switch (kind) {
            case LOCK -> otherwise == CapStrategy.CA ? CapStrategy.CA : CapStrategy.CP;
            case SERVICE -> longest(services, name);
            case MAP -> longest(maps, name);
        };
    }

    /**
     * The strategy that a caller asks for, instead of that of the rules.
     *
     * @throws IllegalArgumentException if a lock shall be available
     */
    public CapStrategy strategyOf(ResourceKind kind, String name, CapStrategy asked) {
        if (kind == ResourceKind.LOCK && asked == CapStrategy.AP) {
            throw new IllegalArgumentException(
                    kind.name().toLowerCase(Locale.ROOT) + " '" + name + "': " + StrategyChecks.WHY_NOT_AVAILABLE);
        }
        return Objects.requireNonNull(asked, "asked");
    }

    private CapStrategy longest(Map<String, CapStrategy> rules, String name) {
        return rules.entrySet().stream()
                .filter(rule -> name.startsWith(rule.getKey()))
                .max(Comparator.comparingInt(rule -> rule.getKey().length()))
                .map(Map.Entry::getValue)
                .orElse(otherwise);
    }
}
