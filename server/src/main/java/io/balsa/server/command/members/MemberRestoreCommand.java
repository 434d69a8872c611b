package io.balsa.server.command.members;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.health.HealthText;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.ClusterStatus;
import io.balsa.server.command.connection.OperatorCommand;
import io.balsa.server.json.JsonObject;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code member restore}: lets a node back in that has lost its data, under its name. */
@Command(
        name = "restore",
        aliases = "rejoin",
        description = {
            "Let a node that has lost its data rejoin under its old ID.",
            "Start the node with an empty data directory, before or after this command. It replicates the"
                    + " state from its peers and then takes its former place. If the command is interrupted, run it"
                    + " again.",
            "A former learner rejoins as a learner. A removed node rejoins as a voter.",
            "The node's old data directory is rejected from then on, even if the disk is recovered. No "
                    + "acknowledged write is lost, because the other nodes have it."
        })
final class MemberRestoreCommand extends OperatorCommand {
    /** A node that runs answers several times in this time. */
    private static final Duration SILENCE = Duration.ofSeconds(2);

    /** The lost node may have been one of --cluster, and its address may not answer. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    @Parameters(paramLabel = "ID", description = "The node's node.id.")
    private String id;

    @Override
    public Integer call() {
        NodeId name = NodeId.of(MemberCommand.nodeId(id).name());
        NodeStatus leader = leader();
        requireKnown(name, leader.configuration());
        Optional<NodeId> former = former(name, leader.configuration());
        if (former.isPresent() && answers(former.get(), leader)) {
            // It may have ended a moment ago.
            long endNanos = System.nanoTime() + SILENCE.toNanos();
            // A thread may wake up earlier.
            for (long left = SILENCE.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
            leader = leader();
            former = former(name, leader.configuration());
        }
        Configuration members = leader.configuration();
        if (former.isPresent() && answers(former.get(), leader)) {
            if (!former.get().isOnNewDisk()) {
                throw new CommandFailure(
                        ExitCode.NOT_APPLIED,
                        name
                                + " runs and has its data, so there is nothing to restore; if it must begin anew, stop it, and run"
                                + " balsa data discard there");
            }
            if (members.isVoter(former.get())) {
                return done(name, "has all data again, and votes");
            }
        } else if (former.isPresent()) {
            output.note(describe(former.get(), leader));
        }
        change(new MembershipChange.AddLearner(name, ""));
        NodeId learner = learner(name);
        if (former.isPresent() && members.isVoter(former.get())) {
            change(new MembershipChange.Replace(former.get(), learner));
        } else if (former.isPresent() && !former.get().equals(learner)) {
            return done(
                    name,
                    "is a learner again, and gets all data from the others; `balsa member promote " + name
                            + MemberCommand.selection(cluster)
                            + "` lets it vote");
        } else {
            // It was removed. An earlier run of this command may have added the learner already.
            ClientResponse.Administered response = new Administration(cluster)
                    .ask((client, timeout) -> client.changeMembership(new MembershipChange.Promote(learner), timeout));
            // The status does not say which learners are workers.
            if (response instanceof ClientResponse.Refused refused
                    && refused.code() == ClientResponse.Code.WORKER_PROMOTION) {
                return done(name, "is a worker again, and gets all data from the others");
            }
            Administration.requireDone(response);
        }
        return done(name, "has all data again, and votes");
    }

    /** A typing error must not add a member that never comes. */
    private static void requireKnown(NodeId name, Configuration members) {
        if (named(name, members.members()).isEmpty()
                && named(name, members.removed()).isEmpty()) {
            throw new CommandFailure(
                    ExitCode.NOT_APPLIED,
                    name + " is not a member of this cluster, and never was; its members are "
                            + members.members().stream()
                                    .map(NodeId::name)
                                    .distinct()
                                    .collect(Collectors.joining(", "))
                            + "; a new node is added by balsa member add");
        }
    }

    /** The voter of this name, or else the learner. */
    private static Optional<NodeId> former(NodeId name, Configuration members) {
        return named(name, members.voters()).or(() -> named(name, members.learners()));
    }

    /** The learner of this name that answers. An earlier one may be left, if the node has lost its data once more. */
    private NodeId learner(NodeId name) {
        NodeStatus leader = leader();
        List<NodeId> learners = leader.configuration().learners().stream()
                .filter(id -> id.name().equals(name.value()))
                .sorted(Comparator.comparingLong(id -> silentMillis(id, leader)))
                .toList();
        if (learners.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.NOT_APPLIED, name + " was added, but is not a learner any more: run the command again");
        }
        learners.subList(1, learners.size()).forEach(earlier -> change(new MembershipChange.Remove(earlier)));
        return learners.get(0);
    }

    private int done(NodeId name, String state) {
        output.print(new JsonObject().with("done", true).with("id", name), name + " " + state);
        return ExitCode.OK.code();
    }

    private static String describe(NodeId former, NodeStatus leader) {
        Duration silent = Duration.ofMillis(silentMillis(former, leader));
        return former + " has not answered for " + HealthText.round(silent)
                + "; once it is restored, the cluster refuses its former data";
    }

    private void change(MembershipChange change) {
        new Administration(cluster).perform((client, timeout) -> client.changeMembership(change, timeout));
    }

    private NodeStatus leader() {
        ClusterStatus view = ClusterStatus.ask(cluster, PATIENCE);
        view.requireAnyAnswer();
        view.requireLeader();
        return view.best()
                .filter(status -> status.role() == Role.LEADER)
                .orElseThrow(() ->
                        new CommandFailure(ExitCode.NOT_APPLIED, "the leader does not answer; name it in --cluster"));
    }

    private static Optional<NodeId> named(NodeId name, Collection<NodeId> members) {
        return members.stream()
                .filter(member -> member.name().equals(name.value()))
                .findFirst();
    }

    private static boolean answers(NodeId member, NodeStatus leader) {
        return member.equals(leader.id()) || silentMillis(member, leader) < SILENCE.toMillis();
    }

    private static long silentMillis(NodeId member, NodeStatus leader) {
        return leader.progress().stream()
                .filter(progress -> progress.id().equals(member))
                .mapToLong(progress -> progress.silentMillis())
                .findFirst()
                .orElse(0);
    }
}
