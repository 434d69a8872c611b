package io.balsa.raft.internal.group.settings;

import io.balsa.raft.RaftGroup;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.MemberCommands;
import java.util.Optional;

/**
 * Names the calls of {@link RaftGroup#changeMembers} in messages, which need neither the tool {@code balsa} nor a certificate for it.
 */
public final class GroupMemberCommands implements MemberCommands {
    @Override
    public String addAny() {
        return "changeMembers(new MembershipChange.AddLearner(…)) on one of the other members";
    }

    @Override
    public String add(NodeId member, Optional<String> address) {
        return "changeMembers(new MembershipChange.AddLearner(NodeId.of(\"" + member + "\"), \""
                + address.orElse("its address") + "\")) on one of the members";
    }

    /** A server without data knows its new id. Its former self is still a voter, unless it was removed. */
    @Override
    public String restore(NodeId member) {
        String added = add(member, Optional.of(""));
        return member.isOnNewDisk()
                ? added + ", and then, with its former id, changeMembers(new MembershipChange.Replace(former, "
                        + "NodeId.of(\"" + member.value() + "\")))"
                : added;
    }

    @Override
    public Optional<String> restoreAll() {
        return Optional.empty();
    }

    @Override
    public String wayBack(NodeId member) {
        return "add the machine under a new id, with an empty data directory: " + addAny();
    }

    @Override
    public String remove(NodeId member) {
        return "changeMembers(new MembershipChange.Remove(NodeId.of(\"" + member.value()
                + "\"))) on one of the other members";
    }
}
