package io.balsa.server.tracing;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.base.logging.Redacted;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Writes a line to the log when spans can't be sent any more, and another one when they can be sent again. */
final class WatchedExporter implements SpanExporter {
    private static final Log LOG = Log.of(WatchedExporter.class);

    private final SpanExporter exporter;
    private final String endpoint;
    private final Consumer<Optional<String>> onExport;
    private final AtomicBoolean isFailing = new AtomicBoolean();

    /** @param onExport gets the reason of a failure, or nothing */
    WatchedExporter(SpanExporter exporter, String endpoint, Consumer<Optional<String>> onExport) {
        this.exporter = exporter;
        this.endpoint = Redacted.address(endpoint);
        this.onExport = onExport;
    }

    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
        CompletableResultCode result = exporter.export(spans);
        result.whenComplete(() -> exported(result));
        return result;
    }

    private void exported(CompletableResultCode result) {
        onExport.accept(result.isSuccess() ? Optional.empty() : Optional.of(reasonOf(result.getFailureThrowable())));
        if (isFailing.getAndSet(!result.isSuccess()) == result.isSuccess()) {
            if (result.isSuccess()) {
                LOG.info("traces are sent to {} again", endpoint);
            } else {
                LOG.warn(
                        "can't send traces to {}, so they are dropped: {}; check monitoring.tracing.endpoint",
                        endpoint,
                        reasonOf(result.getFailureThrowable()));
            }
        }
    }

    private static String reasonOf(Throwable failure) {
        return failure == null ? "the collector refused them" : failure.toString();
    }

    @Override
    public CompletableResultCode flush() {
        return exporter.flush();
    }

    @Override
    public CompletableResultCode shutdown() {
        return exporter.shutdown();
    }
}
