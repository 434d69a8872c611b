package io.balsa.spring.internal.node;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Hides the environment variables that Kubernetes sets for a service whose name begins with {@code balsa}. They look like properties: those of
 * a service {@code balsa-client} begin with {@code BALSA_CLIENT_PORT=tcp://}, and those of {@code balsa-nodes} would name more nodes.
 */
final class KubernetesServices implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    /** All variables that Kubernetes sets for a service, with their values. */
    private static final Pattern OF_A_SERVICE = Pattern.compile(
            "BALSA_(\\w+_)?(SERVICE_HOST=|SERVICE_PORT(_\\w+)?=\\d|PORT=\\w+://|PORT_\\d+_(TCP|UDP|SCTP)).*");

    /** Before the files of the configuration are read, which may need these properties. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        MutablePropertySources sources = event.getEnvironment().getPropertySources();
        PropertySource<?> environment = sources.get(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
        if (environment instanceof SystemEnvironmentPropertySource variables) {
            Map<String, Object> others = new HashMap<>(variables.getSource());
            if (others.entrySet()
                    .removeIf(each -> OF_A_SERVICE.matcher(each.toString()).matches())) {
                sources.replace(variables.getName(), new SystemEnvironmentPropertySource(variables.getName(), others));
            }
        }
    }
}
