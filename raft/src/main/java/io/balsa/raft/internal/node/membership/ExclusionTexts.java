package io.balsa.raft.internal.node.membership;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.transport.Refusal;
import io.balsa.raft.port.Exclusion;
import java.util.Collection;
import java.util.stream.Collectors;

/** Tells people why a server takes no part in its group, and what to do. */
final class ExclusionTexts {
    private final NodeId self;
    private final String clusterId;
    private final MemberCommands commands;

    /** @param commands named as the way out */
    ExclusionTexts(NodeId self, String clusterId, MemberCommands commands) {
        this.self = self;
        this.clusterId = clusterId;
        this.commands = commands;
    }

    /** A server without data. The cluster knows its name with another data directory. */
    Exclusion withoutData() {
        if (commands.isHostOfManyGroups()) {
            return new Exclusion(Exclusion.Reason.WAITING, "the new replica on host " + self + " waits for its leader");
        }
        return new Exclusion(
                Exclusion.Reason.WAITING,
                "node " + self + " has no data, and cluster '" + clusterId
                        + "' knows its name with another data directory; if that directory is lost, let the node back in: "
                        + commands.restore(self));
    }

    /**
     * A server without data was in a group with others, which its list does not name.
     *
     * @param where the file that names them
     */
    String formerMembers(Collection<NodeId> others, String where) {
        return "node " + self + " has no data, but by " + where + " it was in cluster '" + clusterId + "' with "
                + others.stream().map(NodeId::toString).collect(Collectors.joining(", "))
                + "; so it founds no other one: start these nodes, and let this one back in: " + commands.restore(self)
                + "; if their data are lost too, delete that file and the data directory of this node, and start it again:"
                + " it then begins a new, empty cluster";
    }

    private String restoreAll(String introduction) {
        return commands.restoreAll().map(command -> introduction + command).orElse("");
    }

    /** A server that the others refuse. */
    Exclusion of(Refusal.Kind kind) {
        if (kind == Refusal.Kind.REMOVED && commands.isHostOfManyGroups()) {
            return new Exclusion(
                    Exclusion.Reason.REMOVED,
                    "node " + self + " was removed from a group of cluster '" + clusterId
                            + "'; its other groups keep running, and no action is needed");
        }
        String refused =
                "the other nodes of cluster '" + clusterId + "' refuse node " + self + ": its data directory is ";
        String wayBack = commands.wayBack(self);
        return switch (kind) {
            case REMOVED ->
                new Exclusion(
                        Exclusion.Reason.REMOVED,
                        "node " + self + " was removed from cluster '" + clusterId
                                + "' and takes no part in it any more; its data can't come back: stop this node, and "
                                + wayBack);
            case OTHER_DIRECTORY ->
                new Exclusion(
                        Exclusion.Reason.REFUSED,
                        refused + "not the one that they know by that name, for it was wiped, copied or exchanged;"
                                + " stop this node, and start it with the right directory"
                                + restoreAll(
                                        "; if most nodes have lost theirs, make those of all from a copy that is left: ")
                                + "; if only this one is lost, "
                                + wayBack);
            case DIVIDED_DIRECTORY ->
                new Exclusion(
                        Exclusion.Reason.REFUSED,
                        refused
                                + "one of two copies that have both taken part, so neither has all that the node promised;"
                                + " no copy of it is let in any more: stop this node, " + wayBack);
            case OLD_DIRECTORY ->
                new Exclusion(
                        Exclusion.Reason.REFUSED,
                        refused + "an old copy, or one of two, for they have met a later state of it, and what the node"
                                + " promised since is missing here; stop this node, and start it with the latest"
                                + " directory" + restoreAll("; to restore the whole cluster from a copy, use ")
                                + "; if only this directory is lost, or the latest is refused as well, "
                                + wayBack);
        };
    }
}
