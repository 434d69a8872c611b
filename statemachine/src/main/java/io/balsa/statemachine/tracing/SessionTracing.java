package io.balsa.statemachine.tracing;

import io.balsa.raft.client.CallTracing;
import io.balsa.statemachine.internal.tracing.CallerSpan;
import io.balsa.statemachine.internal.tracing.RequestSpans;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import java.util.concurrent.Executor;

/**
 * Adds the requests of a session to the traces of an application that uses OpenTelemetry.
 *
 * <pre>{@code
 * SessionOptions.builder().tracing(new SessionTracing(openTelemetry)).build();
 * }</pre>
 *
 * <p>A request is traced if the calling thread is in a sampled span. It gets a span below that one, and the servers add theirs below it if they
 * trace too. Requests that the session sends by itself, such as keep-alives, are not traced. Thread-safe.
 *
 * <p>Spans end on the network thread of the session. So the processor of the application's spans must not block, as the usual
 * {@code BatchSpanProcessor} does not. Only the application that uses this class needs OpenTelemetry.
 */
public final class SessionTracing implements CallTracing {
    private final Tracer tracer;

    /** @param openTelemetry not closed with the session */
    public SessionTracing(OpenTelemetry openTelemetry) {
        this.tracer = openTelemetry.getTracer(RequestSpans.SCOPE);
    }

    @Override
    public boolean isWanted() {
        return Span.current().getSpanContext().isSampled();
    }

    @Override
    public Executor here() {
        return isWanted() ? new CallerSpan(tracer, Context.current()) : CallTracing.super.here();
    }
}
