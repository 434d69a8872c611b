package io.balsa.raft.internal.port;

/** A trace that came with a request. */
record TraceParent(byte[] traceParent) implements RequestTrace {
    private static final int SPAN_OFFSET = 17;
    private static final int FLAGS_OFFSET = 25;
    private static final int BYTES = 26;
    private static final int SAMPLED = 1;

    static boolean isSampled(byte[] bytes) {
        return bytes.length == BYTES
                && bytes[0] == 0
                && (bytes[FLAGS_OFFSET] & SAMPLED) != 0
                && isSet(bytes, 1, SPAN_OFFSET)
                && isSet(bytes, SPAN_OFFSET, FLAGS_OFFSET);
    }

    /** An id of zeros is invalid. */
    private static boolean isSet(byte[] bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] != 0) {
                return true;
            }
        }
        return false;
    }
}
