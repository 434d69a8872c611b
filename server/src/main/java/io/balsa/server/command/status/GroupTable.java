package io.balsa.server.command.status;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.CommitAges;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.HealthVerdict;
import io.balsa.raft.internal.health.LinkRules;
import io.balsa.raft.internal.health.SecurityReport;
import io.balsa.raft.internal.hosts.catalog.HostService;
import io.balsa.raft.internal.hosts.catalog.HostsView;
import io.balsa.raft.internal.network.server.GroupSummary;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Health;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import io.balsa.server.command.connection.ClusterStatus;
import io.balsa.server.command.connection.HostConnections;
import io.balsa.server.command.shared.Output;
import io.balsa.server.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** The groups of all hosts, each as the host with the latest knowledge of it reports it. */
final class GroupTable {
    private static final Comparator<GroupSummary> BY_KNOWLEDGE = Comparator.comparingLong(GroupSummary::term)
            .thenComparing(group -> !group.leader().isEmpty())
            .thenComparingLong(GroupSummary::appliedIndex);

    private final Map<String, GroupSummary> groups = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** By host, and then by group. */
    private final Map<String, Map<String, GroupSummary>> replicas = new TreeMap<>();

    /** How many more voters each group can lose; negative without a majority. */
    private final List<Integer> tolerances = new ArrayList<>();

    private final List<Health.Finding> brokenLinks = new ArrayList<>();
    private final List<NodeId> allHosts = new ArrayList<>();
    private final Map<NodeId, SecurityReport> security = new TreeMap<>();

    /** Whether no host could say which groups exist. */
    private boolean isBlind;

    private GroupTable() {}

    /**
     * Asks the hosts in {@code --cluster}, and the others that they name.
     *
     * @param answers to the request for the status. A host that gave none is not waited for again
     * @param needsAll whether it is a problem if only its peers reach a host
     */
    static GroupTable ask(Cluster cluster, List<ClusterStatus.Answer> answers, boolean needsAll) {
        GroupTable table = new GroupTable();
        List<HostAndPort> named = new ArrayList<>();
        for (ClusterStatus.Answer answer : answers) {
            if (answer.failure().equals(ClusterStatus.NO_GROUP)) {
                named.add(answer.address());
            } else {
                table.problems.add(
                        answer.status().isEmpty()
                                ? "no answer: " + answer.failure()
                                : answer.address() + " is no host of RaftGroups");
            }
        }
        try (HostConnections hosts = new HostConnections(cluster)) {
            List<HostConnections.Report> reports =
                    HostConnections.reports(hosts.ask(named, HostService.view(hosts.timeoutMillis())));
            Optional<HostsView> view = bestView(hosts, reports, named);
            if (needsAll && view.isEmpty() && !named.isEmpty()) {
                // Hosts of earlier versions don't name the others.
                cluster.requireGroup();
            }
            Map<HostAndPort, String> names = new LinkedHashMap<>();
            named.forEach(address -> names.put(address, ""));
            reports.forEach(report -> names.put(report.address(), report.view().self()));
            for (HostsView.Host host : view.map(HostsView::hosts).orElse(List.of())) {
                if (host.isUp() && host.replicas() > 0 && !names.containsValue(host.name())) {
                    names.put(HostAndPort.parse(host.address()), host.name());
                }
            }
            List<HostAndPort> others = new ArrayList<>();
            Map<HostAndPort, String> answering = new LinkedHashMap<>();
            hosts.ask(List.copyOf(names.keySet()), GroupSummary.request(hosts.timeoutMillis()))
                    .forEach((address, response) -> {
                        if (needsAll || named.contains(address) || response instanceof ClientResponse.Answer) {
                            table.add(address, names.get(address), response);
                        }
                        if (response instanceof ClientResponse.Answer
                                && !names.get(address).isEmpty()) {
                            answering.put(address, names.get(address));
                        }
                        if (!named.contains(address) && response instanceof ClientResponse.Answer) {
                            others.add(address);
                        }
                    });
            for (HostsView.Host host : view.map(HostsView::hosts).orElse(List.of())) {
                table.allHosts.add(NodeId.of(host.name()));
                if (!needsAll && host.isUp() && !names.containsValue(host.name())) {
                    // It has no replicas, but its keys matter too.
                    answering.put(HostAndPort.parse(host.address()), host.name());
                }
            }
            table.askForLinksAndSecurity(hosts, answering);
            view.ifPresent(table::compareWith);
            // Only the host of a restore knows that it has failed.
            reports.addAll(HostConnections.reports(hosts.ask(others, HostService.view(hosts.timeoutMillis()))));
            reports.stream()
                    .flatMap(report -> report.view().restoreProblems().stream())
                    .filter(problem -> !table.problems.contains(problem))
                    .forEach(table.problems::add);
            table.isBlind = view.isEmpty() || view.get().hosts().stream().noneMatch(HostsView.Host::isUp);
        }
        return table;
    }

    /**
     * The view of the host that reaches the most others. A host that the named ones can't reach may be up for the rest.
     */
    private static Optional<HostsView> bestView(
            HostConnections hosts, List<HostConnections.Report> ofNamed, List<HostAndPort> named) {
        List<HostConnections.Report> reports = new ArrayList<>(ofNamed);
        List<HostsView.Host> known = reports.stream()
                .max(HostConnections.Report.BY_REACH)
                .map(report -> report.view().hosts())
                .orElse(List.of());
        if (!known.stream().allMatch(HostsView.Host::isUp)) {
            List<HostAndPort> others = known.stream()
                    .filter(host -> host.isUp() && host.replicas() > 0)
                    .map(host -> HostAndPort.parse(host.address()))
                    .filter(address -> !named.contains(address))
                    .toList();
            reports.addAll(HostConnections.reports(hosts.ask(others, HostService.view(hosts.timeoutMillis()))));
        }
        return reports.stream().max(HostConnections.Report.BY_REACH).map(HostConnections.Report::view);
    }

    /** Hosts of earlier versions report neither. */
    private void askForLinksAndSecurity(HostConnections hosts, Map<HostAndPort, String> names) {
        hosts.ask(List.copyOf(names.keySet()), HealthReport.request())
                .forEach((address, response) -> HealthReport.in(response).ifPresent(report -> {
                    report.findings().stream()
                            .filter(link -> !brokenLinks.contains(link))
                            .forEach(brokenLinks::add);
                    report.security().ifPresent(own -> security.put(NodeId.of(names.get(address)), own));
                }));
        warnings.addAll(SecurityReport.mismatches(security));
    }

    /** Adds each broken link between hosts that are up, and one that leads to each other host. */
    private void addLinks(HostsView view) {
        List<NodeId> up = view.hosts().stream()
                .filter(HostsView.Host::isUp)
                .map(host -> NodeId.of(host.name()))
                .toList();
        allHosts.stream().filter(host -> !up.contains(host)).forEach(host -> LinkRules.causeOf(host, up, brokenLinks)
                .ifPresent(problems::add));
        LinkRules.among(up, brokenLinks).forEach(link -> problems.add(link.detail()));
    }

    /** Adds what no replica reports: hosts that are down, and replicas and whole groups that don't run. */
    private void compareWith(HostsView view) {
        problems.addAll(view.problems());
        addLinks(view);
        warnings.addAll(view.warnings());
        for (HostsView.Group group : view.groups()) {
            List<String> up = group.voters().stream()
                    .filter(host -> !group.missing().contains(host))
                    .toList();
            List<NodeId> working = new ArrayList<>();
            int serving = 0;
            for (String host : up) {
                GroupSummary replica = replicas.getOrDefault(host, Map.of()).get(group.name());
                serving += replica != null && replica.serves() ? 1 : 0;
                if (replica != null && replica.problem().isEmpty() && isBehind(group.name(), host)) {
                    problems.add("group '" + group.name() + "' on " + host + ": " + CommitAges.describe(host));
                } else if (replica != null
                        && replica.problem().isEmpty()
                        && !replica.leader().isEmpty()) {
                    working.add(NodeId.of(host));
                } else if (replica == null && replicas.containsKey(host)) {
                    problems.add("group '" + group.name() + "' does not run on " + host);
                } else if (replica != null && replica.problem().isEmpty()) {
                    problems.add("group '" + group.name() + "' on " + host + " knows no leader");
                }
            }
            tolerances.add(HealthVerdict.countingRestarts(
                    HealthVerdict.failureTolerance(group.voters().size(), serving),
                    LinkRules.failureTolerance(
                            Configuration.of(group.voters().stream()
                                    .distinct()
                                    .map(NodeId::of)
                                    .toList()),
                            working,
                            brokenLinks)));
            if (replicas.keySet().containsAll(up)) {
                groups.putIfAbsent(
                        group.name(),
                        new GroupSummary(
                                group.name(),
                                0,
                                0,
                                "",
                                group.voters(),
                                List.of(),
                                "",
                                false,
                                List.of(),
                                List.of(),
                                List.of()));
            }
        }
    }

    /** Whether the leader says so. The replica may not know it yet. */
    private boolean isBehind(String group, String host) {
        return replicas.values().stream()
                .map(ofHost -> ofHost.get(group))
                .anyMatch(replica -> replica != null && replica.behind().contains(host));
    }

    private void add(HostAndPort host, String name, ClientResponse response) {
        Map<String, GroupSummary> there = replicas.computeIfAbsent(name, any -> new TreeMap<>());
        if (!(response instanceof ClientResponse.Answer list)) {
            problems.add("no answer: "
                    + (response instanceof ClientResponse.Unavailable why ? why.reason() : host + ": " + response));
            return;
        }
        try {
            for (GroupSummary group : GroupSummary.decode(list)) {
                there.put(group.name(), group);
                warnings.addAll(group.hostWarnings());
                group.warnings().forEach(warning -> warnings.add("group '" + group.name() + "': " + warning));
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
        findings().forEach(lines::add);
        lines.addAll(SecurityTable.lines(allHosts, security));
        Map<String, Object> securityByHost = new TreeMap<>();
        security.forEach((host, report) -> securityByHost.put(host.toString(), SecurityTable.json(report)));
        output.print(
                new JsonObject()
                        .with(
                                "groups",
                                groups.values().stream().map(GroupTable::json).toList())
                        .with("problems", problems)
                        .withIf(!warnings.isEmpty(), "warnings", warnings)
                        .with("security", securityByHost),
                lines);
        requireHealth(OptionalInt.empty());
    }

    /** Prints the verdict of {@code health}, and then fails unless it is good. */
    void printHealth(Output output, OptionalInt failures) {
        boolean isHealthy = isHealthy(failures);
        String summary = (isHealthy ? "healthy: " : "unhealthy: ") + (groups.size() - leaderless()) + " of "
                + groups.size() + " groups have a leader; their lowest failure tolerance is " + tolerance();
        output.print(
                new JsonObject()
                        .with("healthy", isHealthy)
                        .with("summary", summary)
                        .with("groups", groups.size())
                        .with("survives", tolerance())
                        .with("problems", problems)
                        .withIf(!warnings.isEmpty(), "warnings", warnings),
                Stream.concat(Stream.of(summary), findings()).toList());
        requireHealth(failures);
    }

    private Stream<String> findings() {
        return Stream.concat(problems.stream(), warnings.stream().map(warning -> "warning: " + warning));
    }

    /** With a number of failures that each group must tolerate, not every replica needs to work. */
    boolean isHealthy(OptionalInt failures) {
        return leaderless() == 0
                && (failures.isEmpty()
                        ? problems.isEmpty()
                        : !isBlind && tolerances.stream().allMatch(each -> each >= failures.getAsInt()));
    }

    private int tolerance() {
        return Math.max(0, tolerances.stream().min(Comparator.naturalOrder()).orElse(0));
    }

    private long leaderless() {
        return groups.values().stream()
                .filter(group -> group.leader().isEmpty())
                .count();
    }

    private void requireHealth(OptionalInt failures) {
        long leaderless = leaderless();
        if (leaderless > 0) {
            throw new CommandFailure(
                    ExitCode.NO_LEADER,
                    "no leader in " + leaderless + " of " + groups.size()
                            + " groups; `balsa status --group NAME` shows the members of one");
        }
        if (!isHealthy(failures)) {
            throw new CommandFailure(
                    ExitCode.UNHEALTHY,
                    "each group has a leader, but not every "
                            + (failures.isEmpty() ? "host or replica works" : "one tolerates that many failures"));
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
