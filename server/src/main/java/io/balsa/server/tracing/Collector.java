package io.balsa.server.tracing;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Redacted;
import io.balsa.server.config.TracingConfig;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.MeterProvider;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporterBuilder;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;

/**
 * Sends spans to a collector, by OTLP over HTTP. Up to 2048 spans wait. While the collector can't be reached, further ones are dropped.
 */
final class Collector implements OpenTelemetry, AutoCloseable {
    private static final String USUAL_ENDPOINT = "http://localhost:4318";
    private static final String ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT";
    private static final String HEADERS = "OTEL_EXPORTER_OTLP_HEADERS";
    /** The token and the field value of RFC 9110. The JDK's client rejects others, and quotes them. */
    private static final Pattern HEADER_NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

    private static final Pattern HEADER_VALUE = Pattern.compile("[\\t\\x20-\\x7e\\x80-\\xff]*");
    private static final String PATH = "/v1/traces";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration BETWEEN_REQUESTS = Duration.ofSeconds(1);
    private static final long CLOSE_MILLIS = 1_000;
    /** The exporter would write to standard error by itself. Kept here, since the JDK forgets loggers that nothing refers to. */
    private static final Logger ITS_OWN_LOG = Logger.getLogger("io.opentelemetry");

    private final SdkTracerProvider spans;

    private Collector(SdkTracerProvider spans) {
        this.spans = spans;
    }

    /**
     * Sends nothing yet.
     *
     * @param opened gets the collector, to close it
     */
    static OpenTelemetry open(
            TracingConfig config,
            String clusterId,
            NodeId node,
            Consumer<AutoCloseable> opened,
            Consumer<Optional<String>> onExport) {
        ITS_OWN_LOG.setLevel(Level.OFF);
        String endpoint = endpoint(config, System.getenv());
        // Spans that were refused are not sent again, so that the later ones need not wait.
        OtlpHttpSpanExporterBuilder exporter = OtlpHttpSpanExporter.builder()
                .setTimeout(TIMEOUT)
                .setRetryPolicy(null)
                .setMeterProvider(MeterProvider.noop());
        try {
            exporter.setEndpoint(endpoint);
        } catch (IllegalArgumentException malformed) {
            // Its message has the password.
            throw new IllegalArgumentException("'" + Redacted.address(endpoint) + "' is not a URL like "
                    + USUAL_ENDPOINT + "; correct " + ENDPOINT);
        }
        headers(System.getenv().getOrDefault(HEADERS, "")).forEach(exporter::addHeader);
        Resource resource = Resource.create(Attributes.builder()
                .put("service.name", config.service())
                .put("service.instance.id", node.value())
                .put("balsa.cluster", clusterId)
                .build());
        Collector collector = new Collector(SdkTracerProvider.builder()
                .setResource(resource)
                .addSpanProcessor(BatchSpanProcessor.builder(new WatchedExporter(exporter.build(), endpoint, onExport))
                        .setScheduleDelay(BETWEEN_REQUESTS)
                        .build())
                .build());
        opened.accept(collector);
        return collector;
    }

    /** The address for spans. The configuration and the environment name the one that is common to all kinds of telemetry. */
    static String endpoint(TracingConfig config, Map<String, String> environment) {
        String base = config.endpoint()
                .map(Object::toString)
                .orElseGet(() -> environment.getOrDefault(ENDPOINT, USUAL_ENDPOINT));
        String plain = base.endsWith("/") ? base.substring(0, base.length() - 1) : base;
        return plain.endsWith(PATH) ? plain : plain + PATH;
    }

    /**
     * The names and values of headers.
     *
     * @param headers such as {@code name=value,other=value}. As in the baggage of the W3C, {@code %} begins a byte of a value, and
     *     {@code +} stands for itself
     */
    static Map<String, String> headers(String headers) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String header : headers.split(",", -1)) {
            int equals = header.indexOf('=');
            if (equals > 0) {
                String name = header.substring(0, equals).strip();
                String value = header.substring(equals + 1).strip().replace("+", "%2B");
                if (!HEADER_NAME.matcher(name).matches()) {
                    throw new IllegalArgumentException("a header in " + HEADERS + " is not of the form name=value");
                }
                try {
                    values.put(name, URLDecoder.decode(value, StandardCharsets.UTF_8));
                } catch (IllegalArgumentException malformed) {
                    throw new IllegalArgumentException(
                            "the header '" + name + "' in " + HEADERS
                                    + " has a '%' that two hexadecimal digits do not follow; write %25 for this character",
                            malformed);
                }
                if (!HEADER_VALUE.matcher(values.get(name)).matches()) {
                    throw new IllegalArgumentException("the header '" + name + "' in " + HEADERS
                            + " has a line break or another character that HTTP does not allow; remove it");
                }
            }
        }
        return values;
    }

    @Override
    public TracerProvider getTracerProvider() {
        return spans;
    }

    @Override
    public ContextPropagators getPropagators() {
        return ContextPropagators.noop();
    }

    /** Sends the spans that wait, for up to a second. */
    @Override
    public void close() {
        spans.shutdown().join(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
    }
}
