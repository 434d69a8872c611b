package io.balsa.statemachine.internal.state.sessions;

/** The key of a service instance. */
public record ServiceKey(String name, String id) implements Comparable<ServiceKey> {
    @Override
    public int compareTo(ServiceKey other) {
        int byName = name.compareTo(other.name);
        return byName == 0 ? id.compareTo(other.id) : byName;
    }
}
