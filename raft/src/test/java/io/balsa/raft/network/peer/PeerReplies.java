package io.balsa.raft.network.peer;

import io.balsa.raft.network.wire.MalformedFrameException;
import io.balsa.raft.proto.HelloReply;

/** Reads the reply to a handshake as a peer does, for the tests of other packages. */
public final class PeerReplies {
    private PeerReplies() {}

    public static void readIntroduction(HelloReply reply) throws MalformedFrameException {
        PeerHandshake.introduction(reply);
    }
}
