package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.client.CallTracing;
import io.balsa.spring.tracing.BalsaTracingAutoConfiguration;
import io.balsa.statemachine.session.Session;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanProcessor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

@SuppressWarnings("try") // A scope is only used by being open.
@Tag("slow")
class TracingTest {
    /** Keeps the names of the spans that have ended. */
    private static final class EndedSpans implements OpenTelemetry, SpanProcessor {
        private final List<String> names = new CopyOnWriteArrayList<>();
        private final SdkTracerProvider provider =
                SdkTracerProvider.builder().addSpanProcessor(this).build();

        @Override
        public TracerProvider getTracerProvider() {
            return provider;
        }

        @Override
        public ContextPropagators getPropagators() {
            return ContextPropagators.noop();
        }

        @Override
        public void onStart(Context parent, ReadWriteSpan span) {}

        @Override
        public boolean isStartRequired() {
            return false;
        }

        @Override
        public void onEnd(ReadableSpan span) {
            names.add(span.getKind() + " " + span.getName());
        }

        @Override
        public boolean isEndRequired() {
            return true;
        }
    }

    @Test
    void theBeanForOpenTelemetryGetsTheSpansOfTheSessionAndOfTheNode() {
        EndedSpans spans = new EndedSpans();
        TestApplications.single()
                .withConfiguration(AutoConfigurations.of(BalsaTracingAutoConfiguration.class))
                .withBean(OpenTelemetry.class, () -> spans)
                .run(context -> {
                    Span order =
                            spans.getTracer("application").spanBuilder("order").startSpan();
                    try (Scope current = order.makeCurrent()) {
                        context.getBean(Session.class).keyValues().put("k", "v");
                    }
                    Awaitility.await().untilAsserted(() -> assertThat(spans.names)
                            .contains("CLIENT balsa kv put", "SERVER balsa kv put"));
                });
    }

    /** The node starts before the application has beans. */
    @Test
    void aNodeThatReadsImportedPropertiesIsTracedToo() {
        EndedSpans spans = new EndedSpans();
        List<String> properties = new ArrayList<>(List.of(TestApplications.of(1).properties(1)));
        properties.add("spring.config.import=balsa:config/");
        properties.add("logging.level.root=warn");
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .initializers((GenericApplicationContext beans) -> beans.registerBean(OpenTelemetry.class, () -> spans))
                .run(properties.stream().map(property -> "--" + property).toArray(String[]::new))) {
            Span order = spans.getTracer("application").spanBuilder("order").startSpan();
            try (Scope current = order.makeCurrent()) {
                context.getBean(Session.class).keyValues().put("k", "v");
            }
            Awaitility.await().untilAsserted(() -> assertThat(spans.names)
                    .contains("CLIENT balsa kv put", "SERVER balsa kv put"));
        }
    }

    @EnableAutoConfiguration
    static class Application {}

    @Test
    void withoutOpenTelemetryNothingIsTraced() {
        TestApplications.single()
                .withConfiguration(AutoConfigurations.of(BalsaTracingAutoConfiguration.class))
                .withClassLoader(new FilteredClassLoader("io.opentelemetry"))
                .run(context -> {
                    assertThat(context).hasNotFailed().doesNotHaveBean(CallTracing.class);
                    assertThat(context.getBean(Session.class).options().tracing())
                            .isSameAs(CallTracing.NONE);
                });
    }
}
