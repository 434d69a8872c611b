package io.balsa.raft.internal.port;

import io.balsa.raft.core.NodeId;
import java.util.Optional;

/**
 * The commands that change the members of a group, as the user of this program or library writes them. Messages quote them.
 */
public interface MemberCommands {
    /** The commands of the tool {@code balsa}. */
    MemberCommands TOOL = new MemberCommands() {
        @Override
        public String addAny() {
            return "balsa member add";
        }

        @Override
        public String add(NodeId member, Optional<String> address) {
            return addAny() + " " + member + address.map(there -> " " + there).orElse("");
        }

        @Override
        public String remove(NodeId member) {
            return "balsa member remove " + member;
        }

        @Override
        public String restore(NodeId member) {
            return "balsa member restore " + member;
        }
    };

    /** The command that adds a member whose id is not chosen yet. */
    String addAny();

    /**
     * The command that adds a member.
     *
     * @param address where the other members reach it; empty if that is not known
     */
    String add(NodeId member, Optional<String> address);

    String remove(NodeId member);

    /** The command that lets a member back in that has lost its data. By default, the one that adds it. */
    default String restore(NodeId member) {
        return add(member, Optional.empty());
    }

    /** The command that rebuilds the data directories of a whole cluster from a copy of one; empty if there is none. */
    default Optional<String> restoreAll() {
        return Optional.of("balsa data restore");
    }

    /** Whether replicas come and go on a host that keeps running. Messages about that then ask for no action. */
    default boolean isHostOfManyGroups() {
        return false;
    }

    /** How the machine of a member comes back if the group does not take its data any more. */
    default String wayBack(NodeId member) {
        return "start it with an empty data directory, and let it back in: " + restore(member);
    }
}
