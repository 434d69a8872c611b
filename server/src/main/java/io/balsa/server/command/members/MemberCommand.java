package io.balsa.server.command.members;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.health.HealthText;
import io.balsa.raft.internal.hosts.catalog.Move;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterOrGroup;
import io.balsa.server.command.connection.ClusterStatus;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.MemberJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code member}: shows and changes the members of the cluster. */
@Command(
        name = "member",
        description = {"Manage cluster membership.", "Only one membership change can be in progress at a time."},
        synopsisSubcommandLabel = "COMMAND")
@Subcommands(
        value = {"list", "add", "promote", "remove", "replace", "restore", "update"},
        classes = {MemberRestoreCommand.class})
public final class MemberCommand {
    private MemberCommand() {}

    @Command(
            name = "list",
            aliases = "ls",
            description = "List the members and their replication progress as seen by the leader.")
    static void list(@Mixin ClusterOrGroup cluster, @Mixin Output output) {
        ClusterStatus view = ClusterStatus.ask(cluster);
        view.requireAnyAnswer();
        NodeStatus status = view.best().orElseThrow();
        output.print(json(view, status), lines(view, status));
    }

    @Command(
            name = "add",
            description = {
                "Add a new node as a learner, which replicates the log but does not vote.",
                "Start the node with cluster.join: true, or join() in Java, before or after this command. For a node that has "
                        + "lost its data, use `member restore`."
            })
    static void add(
            @Parameters(paramLabel = "ID", description = "The new node's node.id.") String id,
            @Parameters(paramLabel = "ADDRESS", description = "Its peer address as HOST:PORT (not its client port).")
                    String address,
            @Mixin ClusterOrGroup cluster,
            @Mixin Output output) {
        NodeId name = nodeId(id);
        String peerAddress = reachable(address);
        change(
                cluster,
                output,
                () -> new MembershipChange.AddLearner(newMember(cluster, name), peerAddress),
                () -> id + " is a learner now; once it has caught up, `balsa member promote " + id + selection(cluster)
                        + "` lets it vote; " + listIt(cluster, id));
    }

    @Command(name = "promote", description = "Promote a learner to a voter. Waits up to --timeout for it to catch up.")
    static void promote(
            @Parameters(paramLabel = "ID", description = "The learner's node ID.") String id,
            @Mixin ClusterOrGroup cluster,
            @Mixin Output output) {
        change(
                cluster,
                output,
                () -> new MembershipChange.Promote(promoted(nodeId(id), CurrentMembers.ask(cluster))),
                () -> id + " votes now; " + listIt(cluster, id));
    }

    @Command(
            name = "remove",
            aliases = "rm",
            description = {
                "Remove a node from the cluster. A leader transfers leadership.",
                "The removed node reports its removal and keeps running, without affecting the cluster, until"
                        + " you stop it. Its data can never rejoin. Its ID can, with an empty data directory: see "
                        + "`member restore`.",
                "With cluster.follow_node_list and cluster.restore_lost_nodes, a restart undoes the removal. To remove a node for good, stop it and delete it from all node lists."
            })
    static void remove(
            @Parameters(paramLabel = "ID", description = "Node ID.") String id,
            @Mixin ClusterOrGroup cluster,
            @Mixin Output output) {
        change(
                cluster,
                output,
                () -> new MembershipChange.Remove(
                        present(nodeId(id), CurrentMembers.ask(cluster), Configuration::members)),
                () -> id + " is not a member any more, and "
                        + (cluster.group().isEmpty() ? "may be stopped" : "may close the group"));
        noteRejoin(cluster, output, id);
    }

    @Command(
            name = "replace",
            description = "Atomically replace a voter with a learner. Waits up to --timeout for the learner to catch "
                    + "up.")
    static void replace(
            @Parameters(paramLabel = "OLD", description = "The voter to remove. Its data can never rejoin.") String old,
            @Parameters(paramLabel = "NEW", description = "The learner to promote.") String replacement,
            @Mixin ClusterOrGroup cluster,
            @Mixin Output output) {
        NodeId voter = nodeId(old);
        NodeId learner = nodeId(replacement);
        Optional<Configuration> members = CurrentMembers.ask(cluster);
        change(
                cluster,
                output,
                () -> new MembershipChange.Replace(
                        present(voter, members, Configuration::voters), promoted(learner, members)),
                () -> replacement + " votes now in place of " + old);
        if (!voter.name().equals(learner.name())) {
            noteRejoin(cluster, output, old);
        }
    }

    @Command(
            name = "update",
            description = {
                "Update the peer address of a node that has moved.",
                "Needed only if the node cannot reach its peers; otherwise they learn the address "
                        + "automatically. The node must be running at the new address with its data. Waits up to "
                        + "--timeout for it."
            })
    static void update(
            @Parameters(paramLabel = "ID", description = "Node ID.") String id,
            @Parameters(paramLabel = "ADDRESS", description = "Its new peer address as HOST:PORT.") String address,
            @Mixin ClusterOrGroup cluster,
            @Mixin Output output) {
        change(
                cluster,
                output,
                () -> new MembershipChange.Move(nodeId(id), reachable(address)),
                () -> "the other nodes reach " + id + " at " + address + " now");
    }

    /** The settings at the removed node's next start decide, which no member knows. Hosts of many groups have no such settings. */
    private static void noteRejoin(Cluster cluster, Output output, String id) {
        if (!cluster.group().isEmpty()) {
            return;
        }
        String settings = cluster.isOfApplication()
                ? "followMemberList() and restoreLostMembers()"
                : "cluster.follow_node_list and cluster.restore_lost_nodes, as in the Kubernetes manifest";
        output.note(
                "if " + id + " restarts with " + settings
                        + ", it rejoins in its listed role. To remove it for good, stop it,"
                        + " and delete it from the list of every node, including its own; in a StatefulSet, then lower `replicas`");
    }

    /** A node that loses its disk relies on its list: if that names no other node, it could found a second cluster. */
    private static String listIt(Cluster cluster, String id) {
        if (cluster.isOfApplication()) {
            return "add " + id + " to the other members' list too, before their next start";
        }
        return "name " + id + " under `nodes` in the files of the other nodes too, which need no restart for that";
    }

    /** A group that returns to a host of many gets a new replica there, with an id of its own. */
    private static NodeId newMember(Cluster cluster, NodeId host) {
        return cluster.group().isEmpty()
                ? host
                : CurrentMembers.ask(cluster)
                        .flatMap(members -> Move.nextReplicaOn(host, members))
                        .orElse(host);
    }

    /** What a command line that the user may copy needs, to reach the same group. */
    static String selection(Cluster cluster) {
        return cluster.group().isEmpty() ? "" : " --group " + cluster.group();
    }

    private static String reachable(String address) {
        return CommandFailure.unlessWrong("ADDRESS: ", () -> {
            HostAndPort.parseReachable(address);
            return address;
        });
    }

    /** Changes the members, and prints a line when that is done. */
    private static void change(
            Cluster cluster, Output output, Supplier<MembershipChange> wanted, Supplier<String> done) {
        MembershipChange change = CommandFailure.unlessWrong("", wanted);
        new Administration(cluster).perform((client, timeout) -> client.changeMembership(change, timeout));
        output.print(Map.of("done", true), done.get());
    }

    /** The learner with this name; or else the voter, so that a finished promotion can be repeated. */
    private static NodeId promoted(NodeId name, Optional<Configuration> current) {
        return present(
                name,
                current,
                members -> members.learners().stream().map(NodeId::name).anyMatch(name.value()::equals)
                        ? members.learners()
                        : members.voters());
    }

    /**
     * The present id of a member. It is not the name that the user typed if the member came back under that name without its data.
     *
     * @param among gives the members that can be meant
     */
    private static NodeId present(
            NodeId name, Optional<Configuration> current, Function<Configuration, List<NodeId>> among) {
        List<NodeId> members = current.map(among).orElse(List.of());
        return members.contains(name)
                ? name
                : members.stream()
                        .filter(id -> id.name().equals(name.value()))
                        .findFirst()
                        .orElse(name);
    }

    /** Reads an id that the user typed. */
    public static NodeId nodeId(String id) {
        return CommandFailure.unlessWrong("", () -> NodeId.of(id));
    }

    private static Map<String, Object> json(ClusterStatus view, NodeStatus status) {
        Configuration configuration = status.configuration();
        return new JsonObject()
                .with("leader", view.leader().map(LeaderHint::id).orElse(null))
                .with("term", view.term())
                .with("joint", configuration.isJoint())
                .with(
                        "members",
                        configuration.members().stream()
                                .map(id -> MemberJson.of(id, status, view.metadata()))
                                .toList())
                .with("removed", removed(configuration));
    }

    private static List<String> lines(ClusterStatus view, NodeStatus status) {
        Configuration configuration = status.configuration();
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "ROLE", "ADDRESS", "STATE", "MATCH", "CAUGHT UP", "SILENT"));
        for (NodeId id : configuration.members()) {
            rows.add(row(id, status));
        }
        if (!view.metadata().isEmpty()) {
            Iterator<String> cells = Stream.concat(
                            Stream.of("METADATA"),
                            configuration.members().stream().map(id -> metadata(id, view)))
                    .iterator();
            rows.replaceAll(
                    row -> Stream.concat(row.stream(), Stream.of(cells.next())).toList());
        }
        List<String> lines = new ArrayList<>(Output.table(rows));
        if (configuration.isJoint()) {
            lines.add("a change of voters is under way");
        }
        List<String> removed = removed(configuration);
        if (!removed.isEmpty()) {
            lines.add("removed: " + String.join(", ", removed));
        }
        status.exclusion().ifPresent(why -> lines.add(why.detail()));
        if (status.role() != Role.LEADER) {
            lines.add("as " + status.id() + " knows it; "
                    + view.leader()
                            .map(leader -> "the leader, " + leader.id() + ", did not answer")
                            .orElse("there is no leader"));
        }
        return lines;
    }

    private static String metadata(NodeId id, ClusterStatus view) {
        StringJoiner text = new StringJoiner(", ").setEmptyValue("-");
        view.metadata().getOrDefault(id, Map.of()).forEach((key, value) -> text.add(key + "=" + value));
        return text.toString();
    }

    /** The names that were removed and have not come back. */
    private static List<String> removed(Configuration configuration) {
        List<String> present =
                configuration.members().stream().map(NodeId::name).toList();
        return configuration.removed().stream()
                .map(NodeId::name)
                .filter(name -> !present.contains(name))
                .distinct()
                .toList();
    }

    private static List<String> row(NodeId id, NodeStatus status) {
        String address = status.configuration().addresses().getOrDefault(id, "-");
        String role = MemberJson.roleOf(id, status.configuration());
        if (MemberJson.leads(id, status)) {
            return List.of(id.toString(), role, address, "leader", Long.toString(status.lastIndex()), "-", "-");
        }
        return MemberJson.progressOf(id, status)
                .map(progress -> List.of(
                        id.toString(),
                        role,
                        address,
                        MemberJson.modeOf(progress),
                        Long.toString(progress.matchIndex()),
                        progress.caughtUp() ? "yes" : "no",
                        HealthText.round(Duration.ofMillis(progress.silentMillis()))))
                .orElse(List.of(id.toString(), role, address, "-", "-", "-", "-"));
    }
}
