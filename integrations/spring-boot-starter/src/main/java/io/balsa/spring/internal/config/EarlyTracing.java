package io.balsa.spring.internal.config;

import io.balsa.statemachine.tracing.NodeTracing;
import io.opentelemetry.api.OpenTelemetry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Traces the work of a node that starts before the application has beans. The first spans wait for the bean for OpenTelemetry. */
final class EarlyTracing {
    private EarlyTracing() {}

    /** Returns empty if OpenTelemetry is not on the class path. */
    static Optional<NodeTracing> of(CompletableFuture<ApplicationContext> application) {
        return ClassUtils.isPresent("io.opentelemetry.api.OpenTelemetry", EarlyTracing.class.getClassLoader())
                ? Optional.of(new NodeTracing(
                        () -> application
                                .join()
                                .getBeanProvider(OpenTelemetry.class)
                                .getIfUnique(OpenTelemetry::noop),
                        0))
                : Optional.empty();
    }
}
