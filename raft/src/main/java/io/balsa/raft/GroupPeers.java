package io.balsa.raft;

import io.balsa.raft.network.NettyGroupTransports;
import io.balsa.raft.node.RaftOptions;

/** What the hosts of groups tell each other beside Raft's messages. */
record GroupPeers(LeaderPriorities priorities, ApplicationVersions versions) {
    static GroupPeers over(NettyGroupTransports transports, RaftOptions options, int applicationVersion) {
        return new GroupPeers(
                LeaderPriorities.over(transports.memberMessages(), options),
                ApplicationVersions.over(transports, applicationVersion));
    }
}
