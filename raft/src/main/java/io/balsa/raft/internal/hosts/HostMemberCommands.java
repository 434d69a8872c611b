package io.balsa.raft.internal.hosts;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.group.settings.GroupMemberCommands;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.port.MemberCommands;
import java.util.Optional;

/** The ways out that messages name on a host of many groups, whose data directory the other groups still need. */
final class HostMemberCommands implements MemberCommands {
    private final MemberCommands ofGroup = new GroupMemberCommands();

    @Override
    public String addAny() {
        return "join(group) on its host";
    }

    @Override
    public String add(NodeId member, Optional<String> address) {
        return ofGroup.add(member, address);
    }

    @Override
    public String remove(NodeId member) {
        return ofGroup.remove(member);
    }

    @Override
    public Optional<String> restoreAll() {
        return Optional.empty();
    }

    @Override
    public String wayBack(NodeId member) {
        return HostsView.wayBack(member);
    }

    @Override
    public boolean isHostOfManyGroups() {
        return true;
    }
}
