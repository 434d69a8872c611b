package io.balsa.spring.cloud;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.spring.ConfigurationChangedEvent;
import java.util.HashSet;
import java.util.Set;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.Ordered;

/** Refreshes the beans after a change of imported properties. A bean or listener that fails does not hold up the other beans. */
final class BeanRefresher implements ApplicationListener<PayloadApplicationEvent<ConfigurationChangedEvent>>, Ordered {
    private static final Log LOG = Log.of(BeanRefresher.class);

    private final ApplicationContext context;
    /** The failures of the last refresh, which were reported. Guarded by this. */
    private Set<String> reported = Set.of();

    BeanRefresher(ApplicationContext context) {
        this.context = context;
    }

    /** The application's own listeners see the refreshed beans, and can't prevent the refresh by an exception. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public synchronized void onApplicationEvent(PayloadApplicationEvent<ConfigurationChangedEvent> event) {
        Set<String> failures = new HashSet<>();
        run(
                () -> context.publishEvent(
                        new EnvironmentChangeEvent(context, event.getPayload().properties())),
                failures);
        if (!failures.isEmpty()) {
            // Spring Cloud stops at the first bean that fails.
            context.getBeanProvider(ConfigurationPropertiesRebinder.class)
                    .ifAvailable(rebinder ->
                            rebinder.getBeanNames().forEach(name -> run(() -> rebinder.rebind(name), failures)));
        }
        run(() -> context.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll), failures);
        reported = failures;
    }

    private void run(Runnable step, Set<String> failures) {
        try {
            step.run();
        } catch (RuntimeException failure) {
            String cause = NestedExceptionUtils.getMostSpecificCause(failure).toString();
            if (failures.add(cause) && !reported.contains(cause)) {
                LOG.warn("a bean failed to apply changed properties; the other beans are refreshed", failure);
            }
        }
    }
}
