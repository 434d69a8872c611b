package io.balsa.raft.internal.network.peer;

import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.MalformedFrameException;

/** Reads the reply to a handshake as a peer does, for the tests of other packages. */
public final class PeerReplies {
    private PeerReplies() {}

    public static void readIntroduction(HelloReply reply) throws MalformedFrameException {
        PeerHandshake.introduction(reply);
    }
}
