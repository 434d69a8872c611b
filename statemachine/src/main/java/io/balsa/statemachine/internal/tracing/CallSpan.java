package io.balsa.statemachine.internal.tracing;

import io.balsa.raft.internal.client.CallTrace;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import java.util.Optional;

/** The span of a client's call. It has an event for each server that the client tried, and for each one that failed. */
final class CallSpan implements CallTrace {
    private static final AttributeKey<String> SERVER = AttributeKey.stringKey("balsa.server");
    private static final AttributeKey<String> REASON = AttributeKey.stringKey("balsa.reason");

    private final Span span;
    private final byte[] traceParent;

    CallSpan(Span span) {
        this.span = span;
        this.traceParent = TraceParents.bytesOf(span.getSpanContext());
    }

    @Override
    public byte[] traceParent() {
        return traceParent;
    }

    @Override
    public void sentTo(String address) {
        span.addEvent("sent", Attributes.of(SERVER, address));
    }

    @Override
    public void failedAt(String address, String reason) {
        span.addEvent("failed", Attributes.of(SERVER, address, REASON, reason));
    }

    @Override
    public void ended(Optional<Throwable> failure) {
        failure.ifPresent(cause -> span.setStatus(StatusCode.ERROR, String.valueOf(cause.getMessage())));
        span.end();
    }
}
