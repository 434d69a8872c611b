package io.balsa.simulation.internal.machines;

import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.network.wire.MalformedFrameException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;

/** Converts requests and responses to the bytes that a connection carries, and back. */
public final class ClientFrames {
    private static final long MAX_SILENT_WATCH_MILLIS = 15_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private ClientFrames() {}

    public static byte[] encode(ClientRequest request) {
        return ClientCodec.encode(1, request);
    }

    public static byte[] encode(ClientResponse response) {
        return ClientCodec.encode(1, response);
    }

    public static ClientRequest request(byte[] bytes) {
        try {
            return ClientCodec.decodeRequest(bytes);
        } catch (MalformedFrameException e) {
            throw new IllegalStateException("a client sent a malformed request", e);
        }
    }

    public static ClientResponse response(byte[] bytes) {
        try {
            return ClientCodec.decodeResponse(bytes);
        } catch (MalformedFrameException e) {
            throw new IllegalStateException("a server sent a malformed response", e);
        }
    }

    /** How long the server may keep a request. */
    public static long patienceNanos(ClientRequest request) {
        if (!(request instanceof ClientRequest.Read read)) {
            return 0;
        }
        // TCP loses no message of a watch without a failure of its connection, for which this timeout stands.
        return Math.min(read.timeoutMillis(), read.isWatched() ? MAX_SILENT_WATCH_MILLIS : Long.MAX_VALUE)
                * NANOS_PER_MILLI;
    }
}
