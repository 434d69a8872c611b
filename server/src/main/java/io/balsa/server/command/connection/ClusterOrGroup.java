package io.balsa.server.command.connection;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of the commands that work for an application's groups too. */
public final class ClusterOrGroup extends Cluster {
    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The group, if --cluster names hosts of an application's RaftGroups.")
    private String group;

    private List<HostAndPort> hosts = List.of();

    @Override
    public String group() {
        return group == null ? "" : checkedName(group);
    }

    /** Selects a group and its hosts in place of the options, for a command that visits all groups. */
    public void select(String name, List<HostAndPort> itsHosts) {
        group = name;
        hosts = itsHosts;
    }

    @Override
    public List<HostAndPort> endpoints() {
        return hosts.isEmpty() ? super.endpoints() : hosts;
    }

    /** Checks the value of {@code --group}, which follows the rules for a node's ID. */
    public static String checkedName(String group) {
        try {
            return NodeId.of(group).value();
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--group: a name has 1 to 64 letters, digits, '.', '_' and '-'", e);
        }
    }
}
