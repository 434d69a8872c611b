package io.balsa.discovery.balance;

import io.balsa.statemachine.internal.services.SettingsReader;
import io.balsa.statemachine.session.ServiceInstance;
import io.balsa.statemachine.session.ServiceStatus;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Selects the instances that a {@link LoadBalancer} may call. Without any, a choice throws {@link NoInstanceException}. Immutable. */
public final class InstanceFilter {
    private static final InstanceFilter ANY = new InstanceFilter(false, Set.of(), "");

    private final boolean healthyOnly;
    private final Set<String> tags;
    private final String version;

    private InstanceFilter(boolean healthyOnly, Collection<String> tags, String version) {
        this.healthyOnly = healthyOnly;
        this.tags = new TreeSet<>(tags);
        this.version = Objects.requireNonNull(version, "version");
    }

    /** Matches every instance. */
    public static InstanceFilter any() {
        return ANY;
    }

    /**
     * Reads a section of a configuration: {@code healthy_only}, {@code tags} (comma-separated) and {@code version}. Each is optional.
     *
     * @throws IllegalArgumentException if there is another setting, or a value is wrong
     */
    public static InstanceFilter parse(Map<String, String> settings) {
        SettingsReader reader = new SettingsReader(settings);
        InstanceFilter filter = new InstanceFilter(
                reader.read("healthy_only", false, InstanceFilter::parseBoolean),
                reader.read("tags", Set.of(), InstanceFilter::parseTags),
                reader.read("version", "", text -> text));
        reader.end("healthy_only, tags, version");
        return filter;
    }

    private static boolean parseBoolean(String text) {
        if (!text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException("'" + text + "' is neither true nor false");
        }
        return text.equals("true");
    }

    private static Collection<String> parseTags(String text) {
        return Stream.of(text.split(",", -1))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .toList();
    }

    /** With true, unhealthy instances get no calls even if most instances are unhealthy. */
    public InstanceFilter withHealthyOnly(boolean newHealthyOnly) {
        return new InstanceFilter(newHealthyOnly, tags, version);
    }

    /** The same for the instances that have all of these tags. */
    public InstanceFilter withTags(Collection<String> newTags) {
        return new InstanceFilter(healthyOnly, newTags, version);
    }

    /** The same for the instances that have exactly this version; empty for any. */
    public InstanceFilter withVersion(String newVersion) {
        return new InstanceFilter(healthyOnly, tags, newVersion);
    }

    /** Whether an instance meets all conditions. */
    public boolean matches(ServiceInstance instance) {
        return (!healthyOnly || instance.status() != ServiceStatus.UNHEALTHY)
                && (version.isEmpty() || version.equals(instance.version()))
                && (tags.isEmpty() || instance.tags().containsAll(tags));
    }

    boolean isHealthyOnly() {
        return healthyOnly;
    }

    /** Describes what it matches, such as {@code healthy instance of version '2'}. */
    @Override
    public String toString() {
        return (healthyOnly ? "healthy instance" : "instance")
                + (version.isEmpty() ? "" : " of version '" + version + "'")
                + (tags.isEmpty() ? "" : " with the tags " + tags);
    }
}
