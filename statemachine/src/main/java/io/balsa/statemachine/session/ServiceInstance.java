package io.balsa.statemachine.session;

import io.balsa.statemachine.internal.client.wire.InstanceTags;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * One running instance of a service.
 *
 * @param name the name of the service
 * @param id the id of the instance, unique within the service
 * @param address a host name or address
 * @param port 0 to 65535
 * @param metadata further properties, in the order of their keys. Load balancing uses three of them: {@link #WEIGHT}, {@link
 *     #ZONE} and {@link #TAGS}
 * @param version the version of the service; may be empty
 * @param status the status that the instance gives itself
 */
public record ServiceInstance(
        String name,
        String id,
        String address,
        int port,
        Map<String, String> metadata,
        String version,
        ServiceStatus status) {
    /** The metadata key of {@link #weight()}. */
    public static final String WEIGHT = "weight";

    /** The metadata key of {@link #zone()}. */
    public static final String ZONE = "zone";

    /** The metadata key of {@link #tags()}. */
    public static final String TAGS = "tags";

    /** The largest {@link #weight()}. */
    public static final int MAX_WEIGHT = 65_535;

    private static final int MAX_PORT = 65_535;

    /** @throws IllegalArgumentException if the port is invalid, or a string has half of a surrogate pair */
    public ServiceInstance {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(address, "address");
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("a port is from 0 to " + MAX_PORT + ", not " + port);
        }
        metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
        Objects.requireNonNull(version, "version");
        Objects.requireNonNull(status, "status");
        UnicodeText.require("the service's name", name);
        UnicodeText.require("the instance's id", id);
        UnicodeText.require("the address", address);
        UnicodeText.require("the version", version);
        metadata.forEach((key, value) -> {
            UnicodeText.require("a key of the metadata", key);
            UnicodeText.require("the metadata's value", value);
        });
    }

    /** Creates a healthy instance without metadata and version. */
    public static ServiceInstance of(String name, String id, String address, int port) {
        return new ServiceInstance(name, id, address, port, Map.of(), "", ServiceStatus.HEALTHY);
    }

    /** The same instance with other metadata. */
    public ServiceInstance withMetadata(Map<String, String> newMetadata) {
        return new ServiceInstance(name, id, address, port, newMetadata, version, status);
    }

    /** The same instance with another version. */
    public ServiceInstance withVersion(String newVersion) {
        return new ServiceInstance(name, id, address, port, metadata, newVersion, status);
    }

    /** The same instance with another status. */
    public ServiceInstance withStatus(ServiceStatus newStatus) {
        return new ServiceInstance(name, id, address, port, metadata, version, newStatus);
    }

    /**
     * The share of calls that this instance gets, relative to other instances: 0 to {@value #MAX_WEIGHT}. With 0 it gets no
     * calls. It is 1 if the metadata has no valid weight.
     */
    public int weight() {
        String text = metadata.get(WEIGHT);
        if (text == null) {
            return 1;
        }
        try {
            int weight = Integer.parseInt(text);
            return weight >= 0 && weight <= MAX_WEIGHT ? weight : 1;
        } catch (NumberFormatException e) {
            return 1;
        }
    }

    /**
     * The same instance with another weight.
     *
     * @throws IllegalArgumentException if the weight is not from 0 to {@value #MAX_WEIGHT}
     */
    public ServiceInstance withWeight(int weight) {
        if (weight < 0 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException("a weight is from 0 to " + MAX_WEIGHT + ", not " + weight);
        }
        return with(WEIGHT, Integer.toString(weight));
    }

    /** The data center or availability zone of the instance; empty if the metadata has none. */
    public String zone() {
        return metadata.getOrDefault(ZONE, "");
    }

    /** The same instance in another zone. */
    public ServiceInstance withZone(String zone) {
        return with(ZONE, zone);
    }

    /** The tags of the instance, in their order. */
    public Set<String> tags() {
        return InstanceTags.split(metadata.getOrDefault(TAGS, ""));
    }

    /** The same instance with other tags. */
    public ServiceInstance withTags(Collection<String> tags) {
        return with(TAGS, InstanceTags.join(tags));
    }

    private ServiceInstance with(String key, String value) {
        Map<String, String> changed = new TreeMap<>(metadata);
        if (value.isEmpty()) {
            changed.remove(key);
        } else {
            changed.put(key, value);
        }
        return withMetadata(changed);
    }
}
