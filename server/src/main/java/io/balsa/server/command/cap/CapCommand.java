package io.balsa.server.command.cap;

import io.balsa.cap.CapReport;
import io.balsa.cap.internal.client.CapCommands;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.ClientResponse;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterStatus;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code cap}: shows how nodes serve requests in a partition or under load, and changes it by command. */
@Command(
        name = "cap",
        description = "Inspect and control how nodes behave in a network partition or under overload.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({"status", "degrade", "recover"})
public final class CapCommand {
    private static final String NO_SECTION =
            " has no section cap in its configuration; add one, such as `cap: {strategy: cp}`, and restart"
                    + " the node";

    private CapCommand() {}

    @Command(
            name = "status",
            description = {
                "Show each node's mode, the reason for it, and the peers that it can reach.",
                "`balsa status` shows the same next to the replication state."
            })
    static void status(@Mixin Cluster cluster, @Mixin Output output) {
        ClusterStatus view = ClusterStatus.askAll(cluster);
        view.requireAnyAnswer();
        List<Map<String, Object>> json = new ArrayList<>();
        List<List<String>> rows = new ArrayList<>(List.of(CapReport.HEADER));
        List<String> lines = new ArrayList<>();
        for (ClusterStatus.Answer answer : view.answers()) {
            Map<String, Object> node = new JsonObject()
                    .with("address", answer.address())
                    .withPresent("id", answer.status().map(status -> status.id()));
            answer.cap()
                    .ifPresentOrElse(
                            state -> {
                                node.putAll(CapReport.json(state, SystemClock.INSTANCE));
                                rows.add(CapReport.row(state, SystemClock.INSTANCE));
                            },
                            () -> lines.add(answer.status()
                                    .map(status -> "node " + status.id() + NO_SECTION)
                                    .orElse("no answer: " + answer.failure())));
            json.add(node);
        }
        if (rows.size() > 1) {
            lines.addAll(0, Output.table(rows));
        }
        output.print(Map.of("nodes", json), lines);
    }

    @Command(
            name = "degrade",
            description = {
                "Put nodes into degraded mode until `balsa cap recover` or their next restart.",
                "They then serve requests according to cap.availability.degradation.degradation_strategy. "
                        + "Explicitly linearizable reads still return the latest value."
            })
    static void degrade(@Mixin Nodes nodes, @Mixin Cluster cluster, @Mixin Output output) {
        nodes.forEach(cluster, (id, node) -> {
            Cluster.await(CapCommands.degrade(node));
            output.print(Map.of("node", id), id + " is degraded until `balsa cap recover " + id + "`");
        });
    }

    @Command(
            name = "recover",
            description = {
                "Take nodes out of degraded mode, whatever caused it.",
                "After a partition, this also starts the recovery of nodes that have auto_recovery: false."
            })
    static void recover(@Mixin Nodes nodes, @Mixin Cluster cluster, @Mixin Output output) {
        nodes.forEach(cluster, (id, node) -> {
            Cluster.await(CapCommands.recover(node));
            output.print(Map.of("node", id), id + " serves all requests again, as far as it reaches the other nodes");
        });
    }

    /** The arguments that name nodes. */
    static final class Nodes {
        @Parameters(paramLabel = "NODE", arity = "1..*", description = "Node IDs.")
        private List<String> ids;

        private void forEach(Cluster cluster, BiConsumer<NodeId, RaftService> change) {
            ClusterStatus view = ClusterStatus.askAll(cluster);
            view.requireAnyAnswer();
            Map<NodeId, HostAndPort> addresses = new LinkedHashMap<>();
            ids.forEach(id ->
                    addresses.put(CommandFailure.unlessWrong("NODE: ", () -> NodeId.of(id)), addressOf(id, view)));
            ServiceConnectionLimits limits = Cluster.limitsOfOneAttempt(cluster.timeout());
            try (NetworkThreads threads = NetworkThreads.create("cap", 1)) {
                Function<HostAndPort, NettyRaftService> connector = cluster.connector(limits, threads);
                addresses.forEach((id, address) -> {
                    try (NettyRaftService node = connector.apply(address)) {
                        requireNode(id, address, node);
                        change.accept(id, node);
                    }
                });
            }
        }

        /** Behind a load balancer, this connection may have reached another node than the last one did. */
        private static void requireNode(NodeId id, HostAndPort address, RaftService node) {
            if (node.submit(new ClientRequest.Status()).join() instanceof ClientResponse.Status there
                    && !there.status().id().equals(id)) {
                throw new CommandFailure(
                        ExitCode.NOT_APPLIED,
                        address + " now leads to node " + there.status().id() + ", not to " + id
                                + "; this command changes one node, so --cluster must have its own address");
            }
        }

        private static HostAndPort addressOf(String id, ClusterStatus view) {
            ClusterStatus.Answer answer = view.answers().stream()
                    .filter(there -> there.status()
                            .filter(status -> status.id().toString().equals(id) && view.isInThisCluster(status))
                            .isPresent())
                    .findFirst()
                    .orElseThrow(() -> new CommandFailure(
                            ExitCode.NOT_FOUND,
                            "no node " + id + " answered, only "
                                    + view.statuses().stream()
                                            .map(status -> status.id().toString())
                                            .collect(Collectors.joining(", "))
                                    + "; --cluster must have its client address, and it must run"));
            if (answer.cap().isEmpty()) {
                throw new CommandFailure(ExitCode.NOT_APPLIED, "node " + id + NO_SECTION);
            }
            return answer.address();
        }
    }
}
