package io.balsa.server.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.server.config.TracingConfig;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class CollectorTest {
    private static final Map<String, String> ENVIRONMENT = Map.of("OTEL_EXPORTER_OTLP_ENDPOINT", "http://common:4318/");

    private static String endpoint(String configured, Map<String, String> environment) {
        Optional<URI> endpoint =
                Optional.of(configured).filter(url -> !url.isEmpty()).map(URI::create);
        return Collector.endpoint(new TracingConfig("balsa", 1, endpoint), environment);
    }

    @Test
    void theConfigurationHasPrecedenceOverTheEnvironment() {
        assertThat(endpoint("", Map.of())).isEqualTo("http://localhost:4318/v1/traces");
        assertThat(endpoint("", ENVIRONMENT)).isEqualTo("http://common:4318/v1/traces");
        assertThat(endpoint("https://mine:1/base", ENVIRONMENT)).isEqualTo("https://mine:1/base/v1/traces");
    }

    @Test
    void aPlusInAHeaderStaysAPlus() {
        assertThat(Collector.headers("authorization=Basic a+b/c==, x = caf%C3%A9%2C%20%2B"))
                .containsExactly(Map.entry("authorization", "Basic a+b/c=="), Map.entry("x", "café, +"));
        assertThatThrownBy(() -> Collector.headers("x=100%"))
                .hasMessageContaining("the header 'x' in OTEL_EXPORTER_OTLP_HEADERS")
                .hasMessageContaining("write %25");
    }

    @Test
    void theWholeAddressIsTakenToo() {
        assertThat(endpoint("http://mine:1/v1/traces", Map.of())).isEqualTo("http://mine:1/v1/traces");
    }

    @Test
    void aMalformedHeaderIsNotQuoted() {
        for (String header : List.of("authorization: Basic sesame==", "key=sesame%0A", "key=sesame%E2%82%AC")) {
            assertThatThrownBy(() -> Collector.headers(header))
                    .hasMessageContaining("OTEL_EXPORTER_OTLP_HEADERS")
                    .hasMessageNotContaining("sesame");
        }
    }

    @Test
    void aWarningNamesTheCollectorWithoutItsPassword() {
        SpanExporter closed = OtlpHttpSpanExporter.builder().build();
        closed.shutdown();
        Logger logger = (Logger) LoggerFactory.getLogger(WatchedExporter.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            new WatchedExporter(closed, "http://user:sesame@localhost:1/v1/traces", failure -> {}).export(List.of());
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list.get(0).getFormattedMessage()).contains("http://***@localhost:1/v1/traces");
    }
}
