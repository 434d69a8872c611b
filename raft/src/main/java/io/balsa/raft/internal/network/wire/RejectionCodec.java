package io.balsa.raft.internal.network.wire;

import io.balsa.raft.internal.network.proto.ClientResponseFrame;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ClientResponse.Code;

/** Converts rejections and their codes. */
final class RejectionCodec {
    private RejectionCodec() {}

    static ClientResponse.Busy busy(ClientResponseFrame frame) throws MalformedFrameException {
        ClientResponseFrame.Busy busy = frame.getBusy();
        FrameChecks.notNegative(busy.getRatePerSecond(), "rate");
        return new ClientResponse.Busy(busy.getReason(), codeOf(frame), busy.getRatePerSecond());
    }

    static ClientResponse.Unavailable unavailable(ClientResponseFrame frame) {
        return new ClientResponse.Unavailable(frame.getUnavailable().getReason(), codeOf(frame));
    }

    static ClientResponse.Refused refused(ClientResponseFrame frame) {
        ClientResponseFrame.Refused refused = frame.getRefused();
        return new ClientResponse.Refused(refused.getTryAgain(), refused.getReason(), codeOf(frame));
    }

    static ClientResponse invalid(ClientResponseFrame frame) {
        ClientResponseFrame.Invalid invalid = frame.getInvalid();
        String reason = invalid.getReason();
        if (invalid.getDenied()) {
            return new ClientResponse.Denied(reason, codeOf(frame));
        }
        return invalid.getNoRoom() ? new ClientResponse.NoRoom(reason) : new ClientResponse.Invalid(reason);
    }

    static ClientResponseFrame.Code toProto(Code code) {
        return switch (code) {
            case OTHER -> ClientResponseFrame.Code.OTHER;
            case HANDING_OVER -> ClientResponseFrame.Code.HANDING_OVER;
            case OVERLOADED -> ClientResponseFrame.Code.OVERLOADED;
            case CONGESTED -> ClientResponseFrame.Code.CONGESTED;
            case REPLACED -> ClientResponseFrame.Code.REPLACED;
            case RATE_LIMIT -> ClientResponseFrame.Code.RATE_LIMIT;
            case CONNECTION_LIMIT -> ClientResponseFrame.Code.CONNECTION_LIMIT;
            case WORKER_PROMOTION -> ClientResponseFrame.Code.WORKER_PROMOTION;
            case UNKNOWN_QUERY -> ClientResponseFrame.Code.UNKNOWN_QUERY;
        };
    }

    private static Code codeOf(ClientResponseFrame frame) {
        return switch (frame.getCode()) {
            case OTHER, UNSPECIFIED, UNRECOGNIZED -> Code.OTHER;
            case HANDING_OVER -> Code.HANDING_OVER;
            case OVERLOADED -> Code.OVERLOADED;
            case CONGESTED -> Code.CONGESTED;
            case REPLACED -> Code.REPLACED;
            case RATE_LIMIT -> Code.RATE_LIMIT;
            case CONNECTION_LIMIT -> Code.CONNECTION_LIMIT;
            case WORKER_PROMOTION -> Code.WORKER_PROMOTION;
            case UNKNOWN_QUERY -> Code.UNKNOWN_QUERY;
        };
    }
}
