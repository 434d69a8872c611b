package io.balsa.raft.internal.group.metrics;

import io.balsa.raft.internal.health.SecurityReport;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The meters of a {@link SecurityReport}. Their labels change with the keys, and their values are current when they are
 * read. Not thread-safe.
 */
final class SecurityMeters {
    private record Family(BoundMeters.Family gauges, Function<SecurityReport, Map<String, Integer>> values) {}

    private final Supplier<Optional<SecurityReport>> report;
    private final BoundMeters meters;
    private final Tags tags;
    private final List<Family> families;

    /** The report whose labels the gauges have. */
    private Optional<SecurityReport> shown = Optional.empty();

    SecurityMeters(Supplier<Optional<SecurityReport>> report, BoundMeters meters, Tags tags) {
        this.report = report;
        this.meters = meters;
        this.tags = tags;
        List<String> transports = List.of(SecurityReport.TLS, SecurityReport.PLAINTEXT);
        families = List.of(
                family(
                        "accepts",
                        "1 if the node accepts connections of this kind",
                        "transport",
                        now -> flags(transports, now.accepts())),
                family(
                        "dials",
                        "1 for the kind of the connections that the node opens",
                        "transport",
                        now -> flags(transports, List.of(now.dials()))),
                family(
                        "key.trusted",
                        "1 for each key that the node trusts",
                        "key",
                        now -> flags(keysOf(now), now.trustedKeys())),
                family(
                        "key.signing",
                        "1 for the key that has signed the node's certificate",
                        "key",
                        now -> flags(keysOf(now), now.signingKey().stream().toList())),
                family(
                        "clients",
                        "Connected clients, in plaintext and by the key of their certificate",
                        "key",
                        SecurityReport::clients));
    }

    private Family family(
            String name, String description, String label, Function<SecurityReport, Map<String, Integer>> values) {
        return new Family(
                meters.family("balsa.security." + name, description, null, tags, label, row -> valueOf(values, row)),
                values);
    }

    /** A node without keys has the meters too, so that a query over all nodes shows it. */
    private static List<String> keysOf(SecurityReport now) {
        return now.trustedKeys().isEmpty() ? List.of("none") : now.trustedKeys();
    }

    private static Map<String, Integer> flags(List<String> all, List<String> set) {
        Map<String, Integer> flags = new HashMap<>();
        all.forEach(each -> flags.put(each, set.contains(each) ? 1 : 0));
        return flags;
    }

    /** Adds the meters of new keys, and removes those of former ones. */
    void measure() {
        Optional<SecurityReport> latest = report.get();
        if (!latest.equals(shown)) {
            // An update that fails halfway is repeated, even if the report changes back.
            shown = Optional.empty();
            latest.ifPresent(now -> families.forEach(
                    family -> family.gauges.show(family.values.apply(now).keySet())));
            shown = latest;
        }
    }

    private int valueOf(Function<SecurityReport, Map<String, Integer>> values, String row) {
        return report.get().map(values).map(all -> all.get(row)).orElse(0);
    }
}
