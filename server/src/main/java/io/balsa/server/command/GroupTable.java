package io.balsa.server.command;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.network.GroupSummary;
import io.balsa.raft.network.NettyRaftService;
import io.balsa.raft.network.NetworkThreads;
import io.balsa.raft.network.ServiceConnectionLimits;
import io.balsa.raft.port.ClientResponse;
import io.balsa.server.CommandFailure;
import io.balsa.server.ExitCode;
import io.balsa.server.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/** The groups on the hosts of {@code --cluster}, each as the host with the latest knowledge of it reports it. */
final class GroupTable {
    private static final Comparator<GroupSummary> BY_KNOWLEDGE = Comparator.comparingLong(GroupSummary::term)
            .thenComparing(group -> !group.leader().isEmpty())
            .thenComparingLong(GroupSummary::appliedIndex);

    private final Map<String, GroupSummary> groups = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();

    private GroupTable() {}

    /** @param answers to the request for the status. A host that gave none is not waited for again */
    static GroupTable ask(Cluster cluster, List<ClusterStatus.Answer> answers) {
        long timeoutMillis = cluster.timeout().toMillis();
        GroupTable table = new GroupTable();
        try (NetworkThreads threads = NetworkThreads.create("groups", 1)) {
            Function<HostAndPort, NettyRaftService> connector = cluster.connectorToAny(
                    ServiceConnectionLimits.DEFAULT.withRequestTimeoutMillis(timeoutMillis), threads);
            Map<NettyRaftService, CompletableFuture<ClientResponse>> lists = new LinkedHashMap<>();
            for (ClusterStatus.Answer answer : answers) {
                if (answer.failure().equals(ClusterStatus.NO_GROUP)) {
                    NettyRaftService host = connector.apply(answer.address());
                    lists.put(host, host.submit(GroupSummary.request(timeoutMillis)));
                } else {
                    table.problems.add(
                            answer.status().isEmpty()
                                    ? "no answer: " + answer.failure()
                                    : answer.address() + " is no host of RaftGroups");
                }
            }
            lists.forEach((host, list) -> {
                table.add(host.address(), list.join());
                host.close();
            });
        }
        return table;
    }

    private void add(HostAndPort host, ClientResponse response) {
        if (!(response instanceof ClientResponse.Answer list)) {
            problems.add("no answer: "
                    + (response instanceof ClientResponse.Unavailable why ? why.reason() : host + ": " + response));
            return;
        }
        try {
            for (GroupSummary group : GroupSummary.decode(list)) {
                groups.merge(group.name(), group, BinaryOperator.maxBy(BY_KNOWLEDGE));
                if (!group.problem().isEmpty()) {
                    problems.add("group '" + group.name() + "' on " + host + ": " + group.problem());
                }
            }
        } catch (IOException e) {
            problems.add(host + ": " + e.getMessage());
        }
    }

    /** Prints the groups, and then fails if one has no leader, or a host or a replica has a problem. */
    void print(Output output) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "LEADER", "TERM", "APPLIED", "VOTERS", "LEARNERS"));
        groups.values().forEach(group -> rows.add(row(group)));
        List<String> lines = new ArrayList<>(Output.table(rows));
        lines.addAll(problems);
        output.print(
                new JsonObject()
                        .with(
                                "groups",
                                groups.values().stream().map(GroupTable::json).toList())
                        .with("problems", problems),
                lines);
        long leaderless = groups.values().stream()
                .filter(group -> group.leader().isEmpty())
                .count();
        if (leaderless > 0) {
            throw new CommandFailure(
                    ExitCode.NO_LEADER,
                    "no leader in " + leaderless + " of " + groups.size()
                            + " groups; `balsa status --group NAME` shows the members of one");
        }
        if (!problems.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.UNHEALTHY, "each group has a leader, but not every host or replica works");
        }
    }

    private static List<String> row(GroupSummary group) {
        return List.of(
                group.name(),
                orDash(group.leader()),
                Long.toString(group.term()),
                Long.toString(group.appliedIndex()),
                orDash(String.join(",", group.voters())),
                orDash(String.join(",", group.learners())));
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    private static Map<String, Object> json(GroupSummary group) {
        return new JsonObject()
                .with("name", group.name())
                .with("leader", group.leader().isEmpty() ? null : group.leader())
                .with("term", group.term())
                .with("lastApplied", group.appliedIndex())
                .with("voters", group.voters())
                .with("learners", group.learners());
    }
}
