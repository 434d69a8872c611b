package io.balsa.backends.internal.base;

import java.util.function.Supplier;

/**
 * A library that the application must add itself. A factory whose signature has no type of the library compiles
 * without it, so its failure must name the dependency.
 */
public enum OptionalLibrary {
    LETTUCE("Redis needs the dependency io.lettuce:lettuce-core"),
    CONSUL_CLIENT("Consul needs the dependency org.kiwiproject:consul-client"),
    CURATOR("ZooKeeper needs the dependencies org.apache.curator:curator-framework and org.apache.zookeeper:zookeeper"),
    RESILIENCE4J("ServiceClient needs the dependency io.github.resilience4j:resilience4j-circuitbreaker");

    private final String requirement;

    OptionalLibrary(String requirement) {
        this.requirement = requirement;
    }

    /**
     * Runs the first code that uses the library. The JVM must be able to verify the calling class without the library.
     *
     * @throws NoClassDefFoundError if a class is missing; applications may catch this type to fall back
     */
    public <T> T use(Supplier<T> code) {
        try {
            return code.get();
        } catch (NoClassDefFoundError missing) {
            NoClassDefFoundError explained = new NoClassDefFoundError(missing.getMessage() + "; " + requirement);
            explained.initCause(missing);
            throw explained;
        }
    }
}
