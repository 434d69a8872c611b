package io.balsa.contracts;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.discovery.balance.LoadBalancer;
import io.balsa.discovery.balance.LoadBalancerConfig;
import io.balsa.discovery.balance.ServiceClient;
import io.balsa.discovery.consul.ConsulDiscovery;
import io.balsa.discovery.redis.RedisDiscovery;
import io.balsa.discovery.zookeeper.ZooKeeperDiscovery;
import io.balsa.lock.consul.ConsulLock;
import io.balsa.lock.redis.RedisLock;
import io.balsa.lock.zookeeper.ZooKeeperLock;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An application that lacks an optional dependency learns which one to add. */
class MissingLibraryTest {
    /** Calls a factory, which fails before it connects. */
    public static final class Application implements Consumer<String> {
        @Override
        public void accept(String factory) {
            switch (factory) {
                case "RedisLock" -> RedisLock.connect("redis://127.0.0.1:0").close();
                case "RedisDiscovery" ->
                    RedisDiscovery.connect("redis://127.0.0.1:0").close();
                case "ConsulLock" -> ConsulLock.connect("127.0.0.1:0").close();
                case "ConsulDiscovery" -> ConsulDiscovery.connect("127.0.0.1:0").close();
                case "ZooKeeperLock" -> ZooKeeperLock.connect("127.0.0.1:0").close();
                case "ZooKeeperDiscovery" ->
                    ZooKeeperDiscovery.connect("127.0.0.1:0").close();
                default -> {
                    try (LoadBalancer none = LoadBalancer.among("orders", List.of(), LoadBalancerConfig.defaults())) {
                        ServiceClient.over(none);
                    }
                }
            }
        }
    }

    /** Loads Balsa's classes again, and finds none of the optional libraries. */
    private static final class WithoutLibraries extends ClassLoader {
        WithoutLibraries() {
            super(MissingLibraryTest.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (Stream.of("io.lettuce.", "org.kiwiproject.", "okhttp3.", "retrofit2.", "org.apache.", "io.github.")
                    .anyMatch(name::startsWith)) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith("io.balsa.") || findLoadedClass(name) != null) {
                return super.loadClass(name, resolve);
            }
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = file.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ServiceClient, io.github.resilience4j:resilience4j-circuitbreaker",
        "RedisLock, io.lettuce:lettuce-core",
        "RedisDiscovery, io.lettuce:lettuce-core",
        "ConsulLock, org.kiwiproject:consul-client",
        "ConsulDiscovery, org.kiwiproject:consul-client",
        "ZooKeeperLock, org.apache.curator:curator-framework",
        "ZooKeeperDiscovery, org.apache.curator:curator-framework"
    })
    void eachCallNamesTheDependency(String factory, String dependency) throws ReflectiveOperationException {
        @SuppressWarnings("unchecked")
        Consumer<String> application = (Consumer<String>) new WithoutLibraries()
                .loadClass(Application.class.getName())
                .getConstructor()
                .newInstance();

        for (int call = 0; call < 2; call++) {
            assertThatThrownBy(() -> application.accept(factory))
                    .isInstanceOf(NoClassDefFoundError.class)
                    .hasMessageContaining(dependency);
        }
    }
}
