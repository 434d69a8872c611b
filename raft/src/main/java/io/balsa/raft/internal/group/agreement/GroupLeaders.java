package io.balsa.raft.internal.group.agreement;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.network.peer.GroupLinks;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemberMessages;

/** Reaches the leader of a group over the connections of its members. Thread-safe. */
public final class GroupLeaders implements Agreement.Leaders, AutoCloseable {
    private static final byte[] REQUEST = {1};

    private final GroupLinks links;
    private final MemberMessages messages;
    private final String group;
    private final String topic;

    /** @param group the name under which the other members know the group */
    public GroupLeaders(GroupLinks links, MemberMessages messages, String group) {
        this.links = links;
        this.messages = messages;
        this.group = group;
        this.topic = "seal/" + group;
    }

    /** Sets the listener for the other members' {@link #askForSeal}. It must not block. */
    public void onSealRequested(Runnable listener) {
        messages.receive(topic, new MemberMessages.Receiver() {
            @Override
            public void received(NodeId from, byte[] bytes) {
                listener.run();
            }

            @Override
            public void connected(NodeId to) {}

            @Override
            public void disconnected(NodeId to) {}
        });
    }

    @Override
    public RaftConnection connect(LeaderHint leader) {
        return links.to(leader.clientAddress(), group);
    }

    @Override
    public void askForSeal(NodeId leader) {
        // A host of many groups is connected under the name of its replicas.
        if (!messages.send(topic, leader, REQUEST) && leader.isOnNewDisk()) {
            messages.send(topic, NodeId.of(leader.name()), REQUEST);
        }
    }

    @Override
    public void close() {
        messages.end(topic);
    }
}
