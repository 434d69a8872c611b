package io.balsa.spring.internal.config;

import io.balsa.spring.BalsaProperties;
import io.balsa.spring.ConfigurationChangedEvent;
import io.balsa.spring.internal.node.ClusterNodesText;
import io.balsa.spring.internal.node.EmbeddedNode;
import io.balsa.spring.internal.node.Sessions;
import io.balsa.spring.internal.startup.Launch;
import io.balsa.spring.internal.startup.StartFailure;
import io.balsa.statemachine.node.CoordinationNode;
import io.balsa.statemachine.session.KeyValueCache;
import io.balsa.statemachine.session.StateClient;
import io.balsa.statemachine.tracing.NodeTracing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * The properties that an application imports from its cluster, with the connection over which they follow changes. If the application is a
 * node, the node starts here, before the application has beans.
 */
final class ImportedConfiguration implements AutoCloseable {
    /** How long a start waits for an import that must be there, unless {@code balsa.wait-for-cluster} is set. */
    private static final Duration USUAL_WAIT = Duration.ofSeconds(30);

    /** How long a training run waits for an import. A build often has no route to the cluster. */
    private static final Duration TRAINING_WAIT = Duration.ofSeconds(2);

    private final ConfigurableEnvironment environment;
    private final BalsaProperties properties;
    private final CompletableFuture<ApplicationContext> application = new CompletableFuture<>();
    private final Optional<NodeTracing> tracing;
    private final Optional<EmbeddedNode> embedded;
    private final Optional<CoordinationNode> node;
    private final StateClient client;
    private final Map<String, KeyValueCache> caches = new HashMap<>();
    private final Ciphers ciphers;
    private final List<String> late = new ArrayList<>();
    private final List<ImportedProperties> sources = new CopyOnWriteArrayList<>();
    // Both guarded by this.
    private final Set<String> unpublished = new TreeSet<>();
    private BoundBeans beans;

    private ImportedConfiguration(ConfigurableEnvironment environment) {
        this.environment = environment;
        this.ciphers = new Ciphers(environment);
        this.properties = Binder.get(environment)
                .bindOrCreate("balsa", Bindable.of(BalsaProperties.class), new ClusterNodesText(BindHandler.DEFAULT));
        boolean isNode = properties.mode() == BalsaProperties.Mode.EMBEDDED;
        this.tracing = isNode ? EarlyTracing.of(application) : Optional.empty();
        this.embedded = isNode ? Optional.of(EmbeddedNode.start(properties, environment, tracing)) : Optional.empty();
        this.node = embedded.map(EmbeddedNode::node);
        this.client = Sessions.client(properties, node, environment);
    }

    /**
     * Reads the imports of an application, and puts their properties into its environment.
     *
     * @return empty if it has no imports, or does not use Balsa
     * @throws StartFailure if the cluster does not answer in time
     */
    static Optional<ImportedConfiguration> read(ApplicationEnvironmentPreparedEvent event) {
        ConfigurableEnvironment environment = event.getEnvironment();
        List<ConfigImport.Place> places = environment.getPropertySources().stream()
                .filter(ConfigImport.Place.class::isInstance)
                .map(ConfigImport.Place.class::cast)
                .toList();
        if (places.isEmpty() || !environment.getProperty("balsa.enabled", Boolean.class, true)) {
            return Optional.empty();
        }
        if (Launch.isAotProcessing() && !"client".equalsIgnoreCase(environment.getProperty("balsa.mode"))) {
            // A build must not start the node.
            return Optional.empty();
        }
        EarlyLogging logging = new EarlyLogging(event);
        try (logging) {
            return Optional.of(read(environment, places));
        }
    }

    private static ImportedConfiguration read(ConfigurableEnvironment environment, List<ConfigImport.Place> places) {
        ImportedConfiguration imported = new ImportedConfiguration(environment);
        boolean isRead = false;
        try {
            places.forEach(place -> imported.read(place, places));
            imported.ciphers.completeStart();
            isRead = true;
            return imported;
        } finally {
            if (!isRead) {
                imported.close();
                imported.closeNode();
            }
        }
    }

    /** @param places all of them, in descending precedence */
    private void read(ConfigImport.Place place, List<ConfigImport.Place> places) {
        ConfigImport.Keys keys = place.keys();
        if (environment.getPropertySources().contains(keys.sourceName())) {
            return;
        }
        KeyValueCache cache = caches.get(keys.toString());
        if (cache == null) {
            cache = isRequired(keys, places) ? loaded(keys) : opened(keys);
            caches.put(keys.toString(), cache);
            cache.onChange(names -> update());
        }
        KeyLayout layout = keys.file()
                .<KeyLayout>map(file -> new FilePerKey(file, keys.isOfProfiles(), environment))
                .orElseGet(KeyPerProperty::new);
        ImportedProperties source =
                new ImportedProperties(keys.sourceName(), cache, ciphers.decrypting(keys.sourceName(), layout));
        environment.getPropertySources().addAfter(place.getName(), source);
        sources.add(source);
        // What has changed before the source was there.
        update();
    }

    /** A location is required if any of its imports is. A build does not need the cluster. */
    private boolean isRequired(ConfigImport.Keys keys, List<ConfigImport.Place> places) {
        return !Launch.isAotProcessing()
                && !isTrainingClient()
                && places.stream()
                        .map(ConfigImport.Place::keys)
                        .anyMatch(other ->
                                !other.mayBeMissing() && other.toString().equals(keys.toString()));
    }

    private KeyValueCache opened(ConfigImport.Keys keys) {
        KeyValueCache cache = KeyValueCache.openInBackground(client.keyValues(), keys.prefix());
        if (!cache.awaitLoaded(optionalWait())) {
            late.add(keys.toString());
        }
        return cache;
    }

    private Duration optionalWait() {
        if (!isTrainingClient()) {
            return properties.session().requestTimeout();
        }
        // If one import has not come, the others would not either.
        return late.isEmpty() ? TRAINING_WAIT : Duration.ofMillis(1);
    }

    private boolean isTrainingClient() {
        return node.isEmpty() && Launch.isTrainingRun(environment);
    }

    private KeyValueCache loaded(ConfigImport.Keys keys) {
        return Sessions.waiting(
                node,
                properties.waitForCluster().isZero() ? USUAL_WAIT : properties.waitForCluster(),
                "To let the application start without these properties, import optional:" + keys + ".",
                rest -> KeyValueCache.open(client.keyValues(), keys.prefix(), rest));
    }

    /** Updates all imports, since a change in one may make a rejected value of another valid. */
    private synchronized void update() {
        // While the beans are being created, nothing can be tried on them.
        sources.forEach(
                source -> unpublished.addAll(source.update(application.isDone() ? beans.check() : Optional::empty)));
        if (!unpublished.isEmpty() && application.isDone()) {
            Set<String> changed = Collections.unmodifiableSet(new TreeSet<>(unpublished));
            unpublished.clear();
            beans.prepareRefresh(
                    changed,
                    changed.stream()
                            .filter(name -> !environment.containsProperty(name))
                            .collect(Collectors.toSet()));
            application.join().publishEvent(new ConfigurationChangedEvent(changed));
        }
    }

    /** Called before the context has beans. */
    synchronized void initialized(ConfigurableApplicationContext context) {
        beans = BoundBeans.of(context);
    }

    /** Publishes all changes since the properties were read, and then each new one. */
    void started(ApplicationContext context) {
        application.complete(context);
        update();
    }

    /** The imports that have not come in time. The application starts without them. */
    List<String> late() {
        return late;
    }

    /** The application's own node, which was started to read the properties. */
    Optional<EmbeddedNode> node() {
        return embedded;
    }

    boolean isOf(Environment other) {
        return environment.equals(other);
    }

    /** Ends the connection. The properties stay as they are, and the node goes on. */
    @Override
    public void close() {
        caches.values().forEach(KeyValueCache::close);
        client.close();
    }

    void closeNode() {
        embedded.ifPresent(EmbeddedNode::close);
        tracing.ifPresent(NodeTracing::close);
    }
}
