package io.balsa.statemachine.internal.tracing;

import io.balsa.raft.internal.port.RequestTrace;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * Makes the spans of a request that a node has answered: one for the request, and one below it for each stage. Spans have times of day, so this
 * class reads the wall clock. Nothing else depends on it.
 */
public final class RequestSpans {
    public static final String SCOPE = "io.balsa";
    public static final AttributeKey<String> NAME = AttributeKey.stringKey("balsa.name");
    private static final AttributeKey<String> NODE = AttributeKey.stringKey("balsa.node");
    private static final AttributeKey<Long> INDEX = AttributeKey.longKey("balsa.index");
    private static final AttributeKey<String> RESULT = AttributeKey.stringKey("balsa.result");

    private final Tracer tracer;

    RequestSpans(OpenTelemetry openTelemetry) {
        this.tracer = openTelemetry.getTracer(SCOPE);
    }

    void write(ServedRequest request) {
        Instant now = Instant.now();
        long epochNanos = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano() - System.nanoTime();
        Span span = tracer.spanBuilder(request.name().spanName())
                .setSpanKind(SpanKind.SERVER)
                .setParent(parentOf(request))
                .setStartTimestamp(epochNanos + request.receivedNanos(), TimeUnit.NANOSECONDS)
                .setAttribute(NODE, request.node().value())
                .setAttribute(NAME, request.name().subject())
                .setAttribute(RESULT, request.failure().orElse("done"))
                .startSpan();
        if (request.index() > 0) {
            span.setAttribute(INDEX, request.index());
        }
        Context below = Context.root().with(span);
        for (ServedRequest.Stage stage : request.stages()) {
            Span part = tracer.spanBuilder(stage.name())
                    .setParent(below)
                    .setStartTimestamp(epochNanos + stage.fromNanos(), TimeUnit.NANOSECONDS)
                    .startSpan();
            if (!stage.isDone()) {
                part.setStatus(StatusCode.ERROR, "not done when the request was answered");
            }
            part.end(epochNanos + stage.toNanos(), TimeUnit.NANOSECONDS);
        }
        request.failure().ifPresent(reason -> span.setStatus(StatusCode.ERROR, reason));
        span.end(epochNanos + request.answeredNanos(), TimeUnit.NANOSECONDS);
    }

    private static Context parentOf(ServedRequest request) {
        return request.parent() == RequestTrace.NONE
                ? Context.root()
                : Context.root().with(Span.wrap(TraceParents.contextOf(request.traceParent())));
    }
}
