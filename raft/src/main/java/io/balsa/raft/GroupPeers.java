package io.balsa.raft;

import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.MemberMessages;

/** What the hosts of groups tell each other beside Raft's messages. */
record GroupPeers(LeaderPriorities priorities, ApplicationVersions versions) {
    static GroupPeers over(MemberMessages messages, RaftOptions options, int applicationVersion) {
        return new GroupPeers(
                LeaderPriorities.over(messages, options), ApplicationVersions.over(messages, applicationVersion));
    }
}
