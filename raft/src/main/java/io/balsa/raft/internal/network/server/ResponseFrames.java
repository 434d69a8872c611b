package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.internal.network.wire.ClientCodec;
import io.balsa.raft.internal.network.wire.CommonFrames;
import io.balsa.raft.internal.network.wire.FrameBatch;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;

/** Encodes a server's responses, and makes those that stand in for one that is missing or too large. */
final class ResponseFrames {
    private ResponseFrames() {}

    /** Adds the frame of a response. Returns false if it is too large, and an error has taken its place. */
    static boolean add(FrameBatch batch, long id, ClientRequest request, ClientResponse response, int maxFrameBytes) {
        int size = CommonFrames.size(id, response);
        if (size != CommonFrames.NOT_COMMON && size <= maxFrameBytes) {
            CommonFrames.write(batch.add(size), id, response);
            return true;
        }
        ClientResponseFrame frame = ClientCodec.toFrame(id, response);
        if (frame.getSerializedSize() <= maxFrameBytes) {
            batch.add(frame);
            return true;
        }
        String reason = "the response has " + frame.getSerializedSize() + " bytes, more than the " + maxFrameBytes
                + " that are allowed";
        batch.add(ClientCodec.toFrame(
                id, request.isChange() ? new ClientResponse.Unknown(reason) : new ClientResponse.Invalid(reason)));
        return false;
    }

    /** Logs a defect of the service, and returns the response to its request. */
    static ClientResponse failed(ClientRequest request, Throwable failure) {
        Log.of(ClientConnection.class).error("a request failed without a response", failure);
        return lost(request, "the server failed while it processed the request");
    }

    /** The response when the service gave none. A change may have been made. */
    static ClientResponse lost(ClientRequest request, String reason) {
        return request.isChange() ? new ClientResponse.Unknown(reason) : new ClientResponse.Unavailable(reason);
    }
}
