package io.balsa.server.command.status;

import io.balsa.cap.CapReport;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.ClusterStatus;
import io.balsa.server.command.connection.OperatorCommand;
import io.balsa.server.command.shared.Output;
import io.balsa.server.json.HealthJson;
import io.balsa.server.json.JsonObject;
import io.balsa.server.json.MemberJson;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** {@code status}: prints the status of each node of the cluster. */
@Command(
        name = "status",
        description = {
            "Show each node's role, term, applied index and version, and its TLS mode, keys and clients.",
            "One address in --cluster is enough to discover the other nodes. Exit codes: 101 a voter is "
                    + "unreachable or lags, 98 no leader, 90 no node responds, 100 nodes of another cluster respond"
                    + " too.",
            "For hosts of an application's RaftGroups, list the groups of all hosts, unless --group " + "selects one."
        })
public final class StatusCommand extends OperatorCommand {
    @Override
    public Integer call() {
        ClusterStatus view = ClusterStatus.askAll(cluster);
        if (cluster.lacksGroup()) {
            GroupTable.ask(cluster, view.answers(), false).print(output);
            return ExitCode.OK.code();
        }
        output.print(output.isJson() ? json(view) : Map.of(), lines(view));
        view.requireHealth(OptionalInt.empty());
        return ExitCode.OK.code();
    }

    private static Map<String, Object> json(ClusterStatus view) {
        return new JsonObject()
                .with("cluster", view.clusterId().orElse(null))
                .with("leader", view.leader().map(LeaderHint::id).orElse(null))
                .with("term", view.term())
                .with(
                        "nodes",
                        view.answers().stream()
                                .map(answer -> json(answer, view))
                                .toList())
                .with("silent", view.silent())
                .withIf(view.report().isPresent(), "reportedByLeader", view.reported())
                .with("health", HealthJson.of(view.health(), OptionalInt.empty()));
    }

    private static Map<String, Object> json(ClusterStatus.Answer answer, ClusterStatus view) {
        return new JsonObject()
                .with("address", answer.address())
                .with("reachable", answer.status().isPresent())
                .withAll(answer.status().map(StatusCommand::json).orElseGet(() -> withoutAnswer(answer, view)))
                .withPresent("security", answer.security().map(SecurityTable::json))
                .withPresent("cap", answer.cap().map(cap -> CapReport.json(cap, SystemClock.INSTANCE)));
    }

    private static Map<String, Object> withoutAnswer(ClusterStatus.Answer answer, ClusterStatus view) {
        return new JsonObject()
                .withPresent(
                        "member",
                        view.addresses().entrySet().stream()
                                .filter(member -> member.getValue().equals(answer.address()))
                                .map(Map.Entry::getKey)
                                .findFirst())
                .with("reason", answer.failure());
    }

    private static Map<String, Object> json(NodeStatus status) {
        Optional<Exclusion> exclusion = status.exclusion();
        boolean isWaiting = exclusion
                .filter(why -> why.reason() == Exclusion.Reason.WAITING)
                .isPresent();
        String detail = exclusion.map(Exclusion::detail).orElse(null);
        return new JsonObject()
                .with("cluster", status.clusterId())
                .with("id", status.id())
                .with("version", status.version().orElse(null))
                .with("role", roleOf(status))
                .with("term", status.term())
                .with("leader", status.leader().map(LeaderHint::id).orElse(null))
                .withAll(MemberJson.log(status))
                .withPresent("certificateRemainingSeconds", status.certificate().map(life -> life.remaining()
                        .toSeconds()))
                .withPresent("certificateEndsSoon", status.certificate().map(life -> life.endsSoon()))
                .with("voters", status.voters())
                .with("learners", status.configuration().learners())
                .with("joint", status.configuration().isJoint())
                .with("excluded", isWaiting ? null : detail)
                .withIf(isWaiting, "waiting", detail);
    }

    static List<String> lines(ClusterStatus view) {
        List<List<String>> rows = new ArrayList<>();
        List<String> header = List.of("ADDRESS", "NODE", "ROLE", "TERM", "APPLIED", "VERSION");
        boolean areSeveral = view.clusterIds().size() > 1;
        rows.add(areSeveral ? with(header, "CLUSTER") : header);
        Map<NodeId, HostAndPort> addresses = view.addresses();
        for (ClusterStatus.Answer answer : view.answers()) {
            answer.status().ifPresent(status -> {
                List<String> row = row(addresses.getOrDefault(status.id(), answer.address()), status);
                rows.add(areSeveral ? with(row, status.clusterId()) : row);
            });
        }
        for (NodeId member : view.reported()) {
            List<String> row = row(
                    addresses.get(member), member, view.report().orElseThrow().leader());
            rows.add(areSeveral ? with(row, view.clusterId().orElseThrow()) : row);
        }
        for (NodeId silent : view.silent()) {
            HostAndPort address = addresses.get(silent);
            List<String> row = List.of(
                    address == null ? "unknown address" : address.toString(),
                    silent.toString(),
                    address == null ? "not asked" : "no answer",
                    "-",
                    "-",
                    "-");
            rows.add(areSeveral ? with(row, view.clusterId().orElseThrow()) : row);
        }
        rows.subList(1, rows.size()).sort(Comparator.comparing(row -> row.get(1)));
        List<String> lines = new ArrayList<>();
        if (rows.size() > 1) {
            lines.addAll(Output.table(rows));
        }
        ClusterHealth health = view.health();
        Collection<String> failures = view.failures().values();
        List<HostAndPort> reported =
                view.reported().stream().map(addresses::get).toList();
        view.answers().stream()
                .filter(answer -> answer.status().isEmpty() && !failures.contains(answer.failure()))
                .filter(answer -> !reported.contains(answer.address()))
                .forEach(answer -> lines.add("no answer: " + answer.failure()));
        view.silent().stream()
                .filter(silent -> !addresses.containsKey(silent))
                .forEach(silent -> lines.add(
                        "no node that answered knows where " + silent + " takes clients: add it to --cluster"));
        Stream.of(
                        health.problems().stream(),
                        view.statuses().stream()
                                .flatMap(status -> status.exclusion().stream())
                                .map(Exclusion::detail),
                        health.warnings().stream())
                .flatMap(Function.identity())
                .distinct()
                .forEach(lines::add);
        lines.addAll(SecurityTable.lines(
                view.best()
                        .map(status -> List.copyOf(status.configuration().members()))
                        .orElse(List.of()),
                view.security()));
        view.narrowest().map(ResourceLines::ofState).ifPresent(lines::addAll);
        lines.addAll(ResourceLines.ofNodes(view.statuses()));
        List<List<String>> caps = new ArrayList<>(List.of(CapReport.HEADER));
        view.answers()
                .forEach(answer -> answer.cap().ifPresent(cap -> caps.add(CapReport.row(cap, SystemClock.INSTANCE))));
        if (caps.size() > 1) {
            lines.addAll(Output.table(caps));
        }
        return lines;
    }

    private static List<String> with(List<String> row, String last) {
        return Stream.concat(row.stream(), Stream.of(last)).toList();
    }

    private static List<String> row(HostAndPort address, NodeStatus status) {
        return List.of(
                address.toString(),
                status.id().toString(),
                roleOf(status),
                Long.toString(status.term()),
                Long.toString(status.lastApplied()),
                status.version().orElse("-"));
    }

    /** The row of a member that the leader has reported on. */
    private static List<String> row(HostAndPort address, NodeId member, NodeStatus leader) {
        boolean isLeader = member.equals(leader.id());
        return List.of(
                address == null ? "unknown address" : address.toString(),
                member.toString(),
                isLeader ? "leader" : "follower",
                Long.toString(leader.term()),
                isLeader ? Long.toString(leader.lastApplied()) : "-",
                isLeader ? leader.version().orElse("-") : "-");
    }

    /** The role of the node. A node that the others exclude has a role that says so. */
    private static String roleOf(NodeStatus status) {
        Enum<?> role = status.exclusion().<Enum<?>>map(Exclusion::reason).orElse(status.role());
        return role.name().toLowerCase(Locale.ROOT);
    }
}
