package io.balsa.testing;

import io.balsa.lock.DistributedLock;
import io.balsa.statemachine.internal.client.SessionMachines;
import io.balsa.statemachine.session.Session;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/** The properties that make an application a client of the cluster of its test, whatever its own configuration says. Owns a use of that cluster. */
final class ApplicationProperties extends MapPropertySource {
    static final String NAME = "balsaTestCluster";
    private static final String NODES = "balsa.nodes";
    /** By this name the cluster recognizes the connections of the application. */
    private static final String CLIENT_NAME = "balsa.session.client-name";

    /** The credentials of the configured cluster. The test cluster has neither TLS nor users. */
    private static final List<String> CLEARED = List.of(
            "balsa.cluster.key",
            "balsa.tls.authority",
            "balsa.tls.certificate",
            "balsa.tls.key",
            "balsa.user",
            "balsa.password",
            "balsa.token");

    private final ClusterUse<TestCluster> use;
    private final ConfigurableEnvironment environment;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile ApplicationContext context;
    // Guarded by this.
    private TestClient client;

    private ApplicationProperties(ClusterUse<TestCluster> use, ConfigurableEnvironment environment) {
        super(NAME, new ConcurrentHashMap<>());
        this.use = use;
        this.environment = environment;
        source.put(CLIENT_NAME, "");
        source.putAll(Map.of(
                "balsa.mode",
                "client",
                "balsa.cluster-id",
                "balsa",
                NODES,
                cluster().addresses()));
        // Otherwise the starter rejects the empty paths.
        source.put("io.balsa.testing.cluster", "true");
        CLEARED.forEach(name -> source.put(name, ""));
    }

    /** Gives the properties the highest precedence. The first call for an environment starts the cluster. */
    static ApplicationProperties addTo(ConfigurableEnvironment environment, Supplier<ClusterUse<TestCluster>> use) {
        MutablePropertySources sources = environment.getPropertySources();
        ApplicationProperties properties = sources.get(NAME) instanceof ApplicationProperties earlier
                ? earlier
                : new ApplicationProperties(use.get(), environment);
        properties.putFirst(sources);
        return properties;
    }

    void putFirst(MutablePropertySources sources) {
        replaceNamedNodes(sources);
        sources.addFirst(this);
    }

    /** For applications that bind the nodes themselves: Spring Boot prefers nodes that are named one by one to a single string. */
    private void replaceNamedNodes(MutablePropertySources sources) {
        List<String> named = sources.stream()
                .filter(EnumerablePropertySource.class::isInstance)
                .flatMap(other -> Stream.of(((EnumerablePropertySource<?>) other).getPropertyNames()))
                .filter(name -> name.startsWith(NODES + ".") || name.startsWith(NODES + "["))
                .distinct()
                .sorted()
                .toList();
        if (!named.isEmpty()) {
            List<String> addresses = List.of(cluster().addresses().split(","));
            for (int i = 0; i < Math.max(named.size(), addresses.size()); i++) {
                String name = i < named.size() ? named.get(i) : NODES + ".of-test-" + i;
                source.put(name, addresses.get(i % addresses.size()));
            }
        }
    }

    /** The client name is chosen when it is first needed, since it comes from files that are read later. */
    @Override
    public Object getProperty(String name) {
        return name.equals(CLIENT_NAME) ? client().name() : super.getProperty(name);
    }

    /** Makes the cluster and the application's client beans. They are closed after all other beans. */
    void addBeansTo(ConfigurableApplicationContext application) {
        context = application;
        DefaultSingletonBeanRegistry beans = (DefaultSingletonBeanRegistry) application.getBeanFactory();
        beans.registerSingleton(NAME, cluster());
        beans.registerSingleton("balsaTestClient", client());
        beans.registerDisposableBean(NAME, this::close);
    }

    private synchronized TestClient client() {
        if (client == null) {
            StandardEnvironment configured = new StandardEnvironment();
            environment.getPropertySources().stream()
                    .filter(other -> other instanceof EnumerablePropertySource
                            && !other.getName().equals(NAME))
                    .forEach(configured.getPropertySources()::addLast);
            String name = Stream.of(CLIENT_NAME, "balsa.session.clientName", "spring.application.name")
                    .map(property -> configured.resolvePlaceholders("${" + property + ":}"))
                    .filter(value -> !value.isBlank())
                    .findFirst()
                    .orElse("application");
            client = cluster().addApplication(name, this::sessionOn, () -> context.getBean(DistributedLock.class));
        }
        return client;
    }

    private Session sessionOn(TestMachine machine) {
        return context.getBeanProvider(Session.class).stream()
                .filter(session -> machine.equals(SessionMachines.of(session)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "the test can't reach the connections of the application, because it has"
                                + " no Session bean with the client name ${" + CLIENT_NAME
                                + "}; use the bean of the starter, or pass that"
                                + " property to SessionOptions.withClientName"));
    }

    synchronized boolean isKilled() {
        return client != null && client.machine().isDead();
    }

    private TestCluster cluster() {
        return use.cluster();
    }

    /** Stops the cluster, unless other tests share it. Closing twice does nothing. */
    void close() {
        if (isClosed.compareAndSet(false, true)) {
            cluster().removeApplication(client());
            use.close();
        }
    }
}
