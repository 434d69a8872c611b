package io.balsa.server.command.members;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.hosts.catalog.HostService;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.HostConnections;
import io.balsa.server.command.shared.Output;
import io.balsa.server.command.shared.Subcommands;
import io.balsa.server.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code host}: shows and changes the hosts of many groups. */
@Command(
        name = "host",
        description = {
            "Manage the hosts of an application's RaftGroups.",
            "A change waits for as long as replicas make progress. If it is interrupted, repeat it."
        },
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({"list", "add", "drain", "replace", "remove", "abandon"})
public final class HostCommand {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final String NAME = "The host's name.";

    private HostCommand() {}

    @Command(name = "list", aliases = "ls", description = "List the hosts and how many replicas each has.")
    static void list(@Mixin Cluster cluster, @Mixin Output output) {
        try (HostConnections hosts = new HostConnections(cluster)) {
            HostsView view = hosts.best().view();
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("HOST", "ADDRESS", "STATE", "UP", "REPLICAS"));
            view.hosts()
                    .forEach(host -> rows.add(List.of(
                            host.name(),
                            host.address(),
                            host.state(),
                            host.isUp() ? "yes" : "no",
                            Integer.toString(host.replicas()))));
            output.print(
                    new JsonObject()
                            .with(
                                    "hosts",
                                    view.hosts().stream().map(HostCommand::json).toList())
                            .with("problems", view.hostProblems()),
                    Stream.concat(Output.table(rows).stream(), view.hostProblems().stream())
                            .toList());
        }
    }

    private static Map<String, Object> json(HostsView.Host host) {
        return new JsonObject()
                .with("name", host.name())
                .with("address", host.address())
                .with("state", host.state())
                .with("up", host.isUp())
                .with("replicas", host.replicas());
    }

    @Command(name = "add", description = "Add a running host, or let a drained or removed one take replicas again.")
    static void add(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Parameters(paramLabel = "ADDRESS", description = "Its address as HOST:PORT.") String address,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        HostAndPort parsed = CommandFailure.unlessWrong("ADDRESS: ", () -> HostAndPort.parse(address));
        order(cluster, output, "add", name, parsed.toString());
    }

    @Command(name = "drain", description = "Move all replicas of a host to the others, and give it no new ones.")
    static void drain(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        order(cluster, output, "drain", name, "");
    }

    @Command(name = "replace", description = "Rebuild the replicas of a host on its new disk, or on another host.")
    static void replace(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--with",
                            paramLabel = "NEW",
                            description = "A running host that takes the replicas; NAME is then removed. Default: NAME "
                                    + "itself, running with an empty data directory.")
                    String successor,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        order(
                cluster,
                output,
                "replace",
                name,
                MemberCommand.nodeId(successor == null ? name : successor).value());
    }

    @Command(name = "remove", description = "Drain a host, and remove it from the cluster.")
    static void remove(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        order(cluster, output, "remove", name, "");
    }

    @Command(
            name = "abandon",
            description = {
                "Disaster recovery: declare that a host's data is lost for good.",
                "This needs no majority. Groups that have lost theirs can then be deleted or recovered. If the host is only "
                        + "partitioned, one name may become two groups."
            })
    static void abandon(
            @Parameters(paramLabel = "NAME", description = NAME) String name,
            @Option(names = "--yes", required = true, description = "Confirm that its data directory never runs again.")
                    boolean confirmed,
            @Mixin Cluster cluster,
            @Mixin Output output) {
        if (!confirmed) {
            throw new CommandFailure(ExitCode.USAGE, "nothing was done; to go on, add --yes");
        }
        order(cluster, output, "abandon", name, "");
    }

    private static void order(Cluster cluster, Output output, String verb, String name, String argument) {
        NodeId host = MemberCommand.nodeId(name);
        try (HostConnections hosts = new HostConnections(cluster)) {
            ClientRequest order = HostService.order(UUID.randomUUID(), verb, host, argument, hosts.timeoutMillis());
            int moved = await(hosts, order, output);
            String event = verb + (verb.endsWith("e") ? "d" : "ed");
            output.print(
                    new JsonObject().with("event", event).with("host", name).with("movedReplicas", moved),
                    "Host " + name + " was " + event + ".");
        }
    }

    /** Prints the progress, and returns how many replicas have moved. */
    private static int await(HostConnections hosts, ClientRequest order, Output output) {
        HostAndPort address = hosts.best().address();
        String printed = "";
        while (true) {
            ClientResponse response = hosts.ask(List.of(address), order).get(address);
            if (!(response instanceof ClientResponse.Answer answer)) {
                CommandFailure failure = HostConnections.failure(response);
                // Only the order's own verdict shows that an earlier request has changed nothing.
                throw printed.isEmpty() || response instanceof ClientResponse.Invalid
                        ? failure
                        : new CommandFailure(ExitCode.OUTCOME_UNKNOWN, failure.getMessage());
            }
            String[] words = new String(answer.answer(), StandardCharsets.UTF_8).split(" ", -1);
            String progress = "moved " + words[1] + " of " + words[2] + " replicas";
            if (!progress.equals(printed) && !words[2].equals("0")) {
                output.note(progress);
            }
            printed = progress;
            if (words[0].equals("done")) {
                return Integer.parseInt(words[1]);
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
