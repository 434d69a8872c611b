package io.balsa.raft.internal.network.wire;

import io.balsa.raft.internal.network.proto.HelloReply;

/** What a server replicates, as it says in its handshake. */
public enum ServerKind {
    /** A coordination cluster. Servers of earlier versions all look like this. */
    COORDINATION,
    /** An application's {@code RaftGroup}. */
    ONE_GROUP,
    /** An application's {@code RaftGroups}. */
    MANY_GROUPS;

    public static ServerKind of(HelloReply reply) {
        return switch (reply.getServes()) {
            case COORDINATION, UNRECOGNIZED -> COORDINATION;
            case ONE_GROUP -> ONE_GROUP;
            case MANY_GROUPS -> MANY_GROUPS;
        };
    }
}
