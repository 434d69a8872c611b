package io.balsa.server.command.members;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.LeaderHint;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterOrGroup;
import io.balsa.server.command.connection.ClusterStatus;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code leader}: transfers the leadership. */
@Command(name = "leader", description = "Transfer leadership to another node.", synopsisSubcommandLabel = "COMMAND")
@Subcommands("transfer")
public final class LeaderCommand {
    private static final long PAUSE_MILLIS = 50;

    private LeaderCommand() {}

    @Command(
            name = "transfer",
            description = {
                "Transfer leadership to another voter without waiting for an election.",
                "If that voter does not take over within an election timeout, the current leader stays."
            })
    static void transfer(
            @Option(
                            names = "--to",
                            paramLabel = "ID",
                            description = "The new leader. Default: the voter with the most up-to-date log.")
                    String target,
            @Mixin ClusterOrGroup cluster,
            @Mixin Output output) {
        Optional<NodeId> to =
                Optional.ofNullable(target).map(id -> CommandFailure.unlessWrong("--to: ", () -> NodeId.of(id)));
        long endNanos = System.nanoTime() + cluster.timeout().toNanos();
        long termBefore = ClusterStatus.ask(cluster).term();
        new Administration(cluster).perform((client, timeout) -> client.transferLeadership(to, timeout));
        Optional<NodeId> leader = awaitLeader(cluster, to, termBefore, endNanos);
        Optional<NodeId> loser = to.filter(id -> leader.isPresent() && !isSameName(leader, to));
        output.print(
                new JsonObject().with("done", loser.isEmpty()).with("leader", leader.orElse(null)),
                line(leader, loser));
        if (loser.isPresent()) {
            throw new CommandFailure(
                    ExitCode.NOT_APPLIED,
                    loser.get() + " is not the leader after the transfer; check it with `balsa health`, and retry");
        }
    }

    /** The old leader steps down as soon as another node stands for election, which wins a moment later. */
    private static Optional<NodeId> awaitLeader(
            Cluster cluster, Optional<NodeId> wanted, long termBefore, long endNanos) {
        while (true) {
            ClusterStatus view = ClusterStatus.ask(cluster);
            Optional<NodeId> leader = view.leader().map(LeaderHint::id);
            // If the node led already, nothing changes, not even the term.
            boolean settled = leader.isPresent() && (view.term() > termBefore || isSameName(leader, wanted));
            if (settled) {
                return leader;
            } else if (endNanos - System.nanoTime() <= TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS)) {
                return Optional.empty();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
        }
    }

    /** The user typed the name of a node, which may not be its id. */
    private static boolean isSameName(Optional<NodeId> leader, Optional<NodeId> wanted) {
        return leader.map(NodeId::name).equals(wanted.map(NodeId::name));
    }

    private static String line(Optional<NodeId> leader, Optional<NodeId> loser) {
        if (leader.isEmpty()) {
            return "the leader has handed over; the new leader is not known yet: run balsa status to see it";
        }
        return leader.get() + " leads now" + loser.map(id -> ", not " + id).orElse("");
    }
}
