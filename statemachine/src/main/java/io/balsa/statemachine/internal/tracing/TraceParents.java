package io.balsa.statemachine.internal.tracing;

import io.balsa.raft.internal.port.RequestTrace;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Converts between the spans of OpenTelemetry and the bytes of {@link RequestTrace#traceParent()}. */
final class TraceParents {
    private static final int TRACE_OFFSET = 1;
    private static final int SPAN_OFFSET = 17;
    private static final int FLAGS_OFFSET = 25;
    private static final int BYTES = 26;

    private TraceParents() {}

    /** Empty if the span is not sampled, so that nothing is sent. */
    static byte[] bytesOf(SpanContext span) {
        if (!span.isValid() || !span.isSampled()) {
            return new byte[0];
        }
        return ByteBuffer.allocate(BYTES)
                .put((byte) 0)
                .put(span.getTraceIdBytes())
                .put(span.getSpanIdBytes())
                .put(span.getTraceFlags().asByte())
                .array();
    }

    /** @param traceParent of a trace that is not {@link RequestTrace#NONE} */
    static SpanContext contextOf(byte[] traceParent) {
        return SpanContext.createFromRemoteParent(
                TraceId.fromBytes(Arrays.copyOfRange(traceParent, TRACE_OFFSET, SPAN_OFFSET)),
                SpanId.fromBytes(Arrays.copyOfRange(traceParent, SPAN_OFFSET, FLAGS_OFFSET)),
                TraceFlags.fromByte(traceParent[FLAGS_OFFSET]),
                TraceState.getDefault());
    }
}
