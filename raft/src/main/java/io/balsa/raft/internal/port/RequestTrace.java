package io.balsa.raft.internal.port;

/**
 * The span of a trace in which a request was sent. It travels with the request, so that the servers add their own spans to the same trace.
 * Most requests are not traced, and have {@link #NONE}.
 */
public interface RequestTrace {
    /** Of requests that are not traced. */
    RequestTrace NONE = new TraceParent(new byte[0]);

    /**
     * The fields of the header {@code traceparent} of W3C Trace Context, as 26 bytes: the version 0, 16 bytes that name the trace, 8 bytes
     * that name the span, and the flags. Empty for a request that is not traced. Not to be changed.
     */
    byte[] traceParent();

    /** A trace from the bytes of {@link #traceParent()}; {@link #NONE} if they do not name a sampled span. */
    static RequestTrace of(byte[] traceParent) {
        return TraceParent.isSampled(traceParent) ? new TraceParent(traceParent) : NONE;
    }
}
