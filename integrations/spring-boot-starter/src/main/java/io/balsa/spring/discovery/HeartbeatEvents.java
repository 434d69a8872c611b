package io.balsa.spring.discovery;

import io.balsa.discovery.ServiceDiscovery;
import io.balsa.discovery.balance.InstanceFilter;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ThreadTimer;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;

/**
 * Publishes a {@link HeartbeatEvent} when the instances that can be called change. Spring Boot Admin then lists them again, and Spring Cloud
 * Gateway rebuilds its routes. It polls, since not every registry has a watch of all services. It reads all services, so it runs only if the
 * application listens.
 */
final class HeartbeatEvents implements SmartInitializingSingleton, DisposableBean {
    private static final Log LOG = Log.of(HeartbeatEvents.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ServiceDiscovery discovery;
    private final ApplicationContext context;
    private final ThreadTimer timer = ThreadTimer.forBlockingTasks("balsa-heartbeat-events");

    // Only the timer's thread uses these.
    private Set<ServiceInstance> published;
    private boolean isFailing;

    HeartbeatEvents(ServiceDiscovery discovery, ApplicationContext context) {
        this.discovery = discovery;
        this.context = context;
    }

    @Override
    public void afterSingletonsInstantiated() {
        Binder properties = Binder.get(context.getEnvironment());
        if (properties
                .bind("balsa.discovery.heartbeat-events", Boolean.class)
                .orElseGet(() -> hasLocator(properties) || hasListener())) {
            timer.schedule(0, this::poll);
        }
    }

    /** Gateway's listener takes all events, so it can't be told from the others. */
    private static boolean hasLocator(Binder properties) {
        return Stream.of("spring.cloud.gateway.server.webflux", "spring.cloud.gateway")
                .anyMatch(prefix -> properties
                        .bind(prefix + ".discovery.locator.enabled", Boolean.class)
                        .orElse(false));
    }

    private boolean hasListener() {
        ResolvableType listener = ResolvableType.forClassWithGenerics(ApplicationListener.class, HeartbeatEvent.class);
        return context.getBeanNamesForType(listener, true, false).length > 0
                || (context instanceof AbstractApplicationContext own
                        && own.getApplicationListeners().stream()
                                .map(GenericApplicationListenerAdapter::new)
                                .anyMatch(each -> each.supportsEventType(HeartbeatEvent.class)
                                        && !each.supportsEventType(ApplicationEvent.class)));
    }

    private void poll() {
        try {
            Set<ServiceInstance> instances = discovery.serviceNames().stream()
                    .flatMap(service ->
                            FoundInstance.callable(discovery.discover(service), InstanceFilter.any()).stream())
                    .collect(Collectors.toUnmodifiableSet());
            if (!instances.equals(published)) {
                // Listeners compare the value with the last one.
                context.publishEvent(new HeartbeatEvent(this, instances));
                published = instances;
            }
            isFailing = false;
        } catch (RuntimeException failure) {
            if (!isFailing) {
                LOG.warn(
                        "The instances were not listed for a HeartbeatEvent, and this is retried: {}",
                        failure.toString());
            }
            isFailing = true;
        }
        timer.schedule(INTERVAL_NANOS, this::poll);
    }

    @Override
    public void destroy() {
        timer.close();
    }
}
