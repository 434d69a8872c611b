package io.balsa.spring.tracing;

import io.balsa.raft.client.CallTracing;
import io.balsa.spring.BalsaAutoConfiguration;
import io.balsa.spring.ConditionalOnBalsa;
import io.balsa.statemachine.tracing.NodeTracing;
import io.balsa.statemachine.tracing.SessionTracing;
import io.opentelemetry.api.OpenTelemetry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Adds Balsa's requests to the traces of an application that has a bean for OpenTelemetry. Boot's Actuator makes such a bean. */
@AutoConfiguration(before = BalsaAutoConfiguration.class)
@ConditionalOnBalsa
@ConditionalOnClass(OpenTelemetry.class)
public class BalsaTracingAutoConfiguration {

    /** Traces the requests of the application's session. */
    @Bean
    @ConditionalOnMissingBean
    CallTracing balsaSessionTracing(ObjectProvider<OpenTelemetry> openTelemetry) {
        return new SessionTracing(openTelemetry.getIfUnique(OpenTelemetry::noop));
    }

    /** Traces the work of the application's own node. */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    NodeTracing balsaNodeTracing(ObjectProvider<OpenTelemetry> openTelemetry) {
        return new NodeTracing(() -> openTelemetry.getIfUnique(OpenTelemetry::noop), 0);
    }
}
