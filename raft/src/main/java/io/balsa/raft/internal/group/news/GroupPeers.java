package io.balsa.raft.internal.group.news;

import io.balsa.raft.internal.group.calls.GroupPort;
import io.balsa.raft.internal.network.peer.NettyGroupTransports;
import io.balsa.raft.internal.state.sessions.SessionCommand;
import io.balsa.raft.node.RaftOptions;

/** What the hosts of groups tell each other beside Raft's messages. */
public record GroupPeers(NettyGroupTransports transports, LeaderPriorities priorities, ApplicationVersions versions) {
    public static GroupPeers over(
            NettyGroupTransports transports, GroupPort port, RaftOptions options, int applicationVersion) {
        transports.setCommandFormat(SessionCommand.FORMAT);
        LeaderPriorities priorities = LeaderPriorities.over(transports.memberMessages(), options);
        port.eachSecond(priorities::claimPreferred);
        return new GroupPeers(transports, priorities, ApplicationVersions.over(transports, applicationVersion));
    }
}
