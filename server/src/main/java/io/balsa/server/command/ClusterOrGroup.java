package io.balsa.server.command;

import io.balsa.raft.core.NodeId;
import io.balsa.server.CommandFailure;
import io.balsa.server.ExitCode;
import picocli.CommandLine.Option;

/** The options of the commands that work for an application's groups too. */
public final class ClusterOrGroup extends Cluster {
    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "The group, if --cluster names hosts of an application's RaftGroups.")
    private String group;

    @Override
    public String group() {
        return group == null ? "" : checkedName(group);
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
