package io.balsa.server.command.connection;

import io.balsa.cap.CapState;
import io.balsa.cap.internal.service.CapService;
import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.HealthVerdict;
import io.balsa.raft.internal.health.SecurityReport;
import io.balsa.raft.internal.hosts.catalog.ReplicaService;
import io.balsa.raft.internal.network.client.ClientCluster;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The status of each node of a cluster, as the node answered. Nodes of another cluster may answer too. Then everything
 * but {@link #answers} is about the cluster of {@link #clusterId} alone.
 *
 * @param report stands in for the members that run, and can't be reached at the addresses that they advertise; empty if there are none
 */
public record ClusterStatus(List<Answer> answers, Optional<LeaderReport> report) {
    public ClusterStatus(List<Answer> answers) {
        this(answers, Optional.empty());
    }

    /**
     * The answer of one node, or the reason why there is none.
     *
     * @param cap its state of the module {@code cap}; empty if the node does not use it
     * @param isDenied whether the node refuses the user
     * @param health its own figures, and the findings about all members as it knows them; empty if it does not say
     */
    public record Answer(
            HostAndPort address,
            Optional<NodeStatus> status,
            Optional<CapState> cap,
            String failure,
            boolean isDenied,
            Optional<HealthReport> health) {
        public Answer(
                HostAndPort address,
                Optional<NodeStatus> status,
                Optional<CapState> cap,
                String failure,
                boolean isDenied) {
            this(address, status, cap, failure, isDenied, Optional.empty());
        }

        Answer with(Optional<HealthReport> known) {
            return new Answer(address, status, cap, failure, isDenied, known);
        }

        public Optional<SecurityReport> security() {
            return health.flatMap(HealthReport::security);
        }

        public static Answer failed(HostAndPort address, Optional<CapState> cap, String failure) {
            return new Answer(address, Optional.empty(), cap, failure, false);
        }
    }

    /** For questions that the user did not ask, and that may stay without an answer. */
    public static final Duration SHORT = Duration.ofSeconds(2);

    /** The failure of a host of many groups, which is the only server that rejects a request for its status. */
    public static final String NO_GROUP = "no group is selected";

    public static final long PAUSE_MILLIS = 500;

    /** Asks the nodes given by --cluster, and the leader that they name. Fails if several clusters have one. */
    public static ClusterStatus ask(Cluster cluster) {
        return ask(cluster, cluster.timeout());
    }

    /** The same with another timeout than the user's. */
    public static ClusterStatus ask(Cluster cluster, Duration timeout) {
        return ask(cluster, timeout, (view, nodes) -> view);
    }

    /**
     * Asks the nodes of a cluster for their status.
     *
     * @param followUp completes the status with further requests on the same connections
     */
    public static ClusterStatus ask(
            Cluster cluster,
            Duration timeout,
            BiFunction<ClusterStatus, Function<HostAndPort, RaftService>, ClusterStatus> followUp) {
        ClusterStatus answered = connected(cluster, timeout, nodes -> {
            ClusterStatus view = ask(cluster.resolve(), nodes, ClusterStatus::silentLeader);
            return followUp.apply(
                    cluster.group().isEmpty() || !view.statuses().isEmpty() ? view : view.redirected(nodes), nodes);
        });
        cluster.requireGroup();
        if (answered.withLeader().size() > 1) {
            answered.requireOneCluster();
        }
        return answered;
    }

    private List<NodeId> silentLeader() {
        return leader().map(LeaderHint::id).stream()
                .filter(leader ->
                        statuses().stream().noneMatch(status -> status.id().equals(leader)))
                .toList();
    }

    /** Asks the hosts to which those without a replica of the group redirect. They do so for any request but that for a status. */
    private ClusterStatus redirected(Function<HostAndPort, RaftService> nodes) {
        ClientRequest request =
                new ClientRequest.ForPart(ReplicaService.DEFINITION, new byte[0], false, SHORT.toMillis());
        List<CompletableFuture<ClientResponse>> responses = answers.stream()
                .map(answer -> nodes.apply(answer.address()).submit(request))
                .toList();
        List<HostAndPort> hosts = responses.stream()
                .flatMap(response -> response.join() instanceof ClientResponse.NotLeader other
                        ? other.leader().stream()
                        : Stream.empty())
                .map(LeaderHint::clientAddress)
                .filter(address -> !address.isEmpty())
                .distinct()
                .map(HostAndPort::parse)
                .toList();
        return hosts.isEmpty() ? this : ask(new NodeAddresses(hosts, List.of()), nodes, ClusterStatus::silentLeader);
    }

    /** Asks the nodes given by --cluster, and all members whose addresses they know. Waits for dead ones, too. */
    public static ClusterStatus askAll(Cluster cluster) {
        return await(cluster, Duration.ZERO, view -> true);
    }

    /**
     * Asks all members, again and again.
     *
     * @param wait after this time, the present answers are returned
     */
    public static ClusterStatus await(Cluster cluster, Duration wait, Predicate<ClusterStatus> isEnough) {
        long endNanos = System.nanoTime() + wait.toNanos();
        return connected(cluster, cluster.timeout(), nodes -> {
            while (true) {
                ClusterStatus view = ask(cluster.resolve(), nodes, ClusterStatus::silent);
                boolean isOver = endNanos - System.nanoTime() <= TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
                if (isOver || isEnough.test(view) || cluster.lacksGroup()) {
                    return view;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
            }
        });
    }

    /** Asks questions on connections that stay open until the last one, since each login costs a node some effort. */
    private static ClusterStatus connected(
            Cluster cluster, Duration timeout, Function<Function<HostAndPort, RaftService>, ClusterStatus> questions) {
        long timeoutMillis = timeout.toMillis();
        ServiceConnectionLimits usual = ServiceConnectionLimits.DEFAULT;
        ServiceConnectionLimits limits = Cluster.limitsOfOneAttempt(timeout);
        Map<HostAndPort, NettyRaftService> open = new HashMap<>();
        try (NetworkThreads threads = NetworkThreads.create("status", 1)) {
            Function<HostAndPort, NettyRaftService> connector = cluster.connectorToAny(limits, threads);
            Function<HostAndPort, NettyRaftService> toAdvertised = cluster.connectorToAny(
                    limits.withConnectTimeoutMillis(Math.min(timeoutMillis, usual.connectTimeoutMillis())), threads);
            List<HostAndPort> named = cluster.endpoints();
            ClusterStatus view = questions.apply(
                    address -> open.computeIfAbsent(address, named.contains(address) ? connector : toAdvertised));
            open.values().forEach(NettyRaftService::close);
            return view;
        }
    }

    /** @param missing the members that must be asked too */
    static ClusterStatus ask(
            NodeAddresses given,
            Function<HostAndPort, RaftService> nodes,
            Function<ClusterStatus, Collection<NodeId>> missing) {
        return ask(given, nodes, missing, true);
    }

    private static ClusterStatus ask(
            NodeAddresses given,
            Function<HostAndPort, RaftService> nodes,
            Function<ClusterStatus, Collection<NodeId>> missing,
            boolean mayRetry) {
        long sinceNanos = System.nanoTime();
        List<Answer> answers = new ArrayList<>();
        List<Answer> named = askNamed(given, nodes);
        List<Answer> latest = named;
        while (!latest.isEmpty()) {
            answers.addAll(latest);
            ClusterStatus view = new ClusterStatus(answers);
            Map<NodeId, HostAndPort> addresses = view.addresses();
            latest = ask(
                    missing.apply(view).stream()
                            .map(addresses::get)
                            .filter(address -> address != null
                                    && answers.stream().noneMatch(answer -> answer.address()
                                            .equals(address)))
                            .distinct()
                            .toList(),
                    nodes);
        }
        ClusterStatus first = new ClusterStatus(named);
        ClusterStatus all = first.completedBy(
                answers.subList(named.size(), answers.size()), missing.apply(first), nodes, sinceNanos);
        // After an election in between, the later responses name another leader, as those of another cluster do.
        boolean isMixed =
                all.report.filter(made -> made.leader().term() != first.term()).isPresent();
        return isMixed && mayRetry ? ask(given, nodes, missing, false) : all;
    }

    private static List<Answer> askNamed(NodeAddresses named, Function<HostAndPort, RaftService> nodes) {
        List<Answer> answers = ask(named.nodes(), nodes);
        if (answers.stream().anyMatch(answer -> answer.status().isPresent() || answer.isDenied())) {
            return answers;
        }
        List<Answer> others = ask(named.alternatives(), nodes);
        return others.stream().anyMatch(answer -> answer.status().isPresent()) ? others : answers;
    }

    /**
     * Adds the answers from advertised addresses to those of the named nodes. From the user's network such an address may lead nowhere, or to
     * another cluster. Then the leader reports on the member. A named node must answer itself.
     *
     * @param wanted the members that the named nodes have left to ask
     */
    private ClusterStatus completedBy(
            List<Answer> advertised,
            Collection<NodeId> wanted,
            Function<HostAndPort, RaftService> nodes,
            long sinceNanos) {
        Set<NodeId> unreached = new TreeSet<>(wanted);
        unreached.removeAll(failures().keySet());
        advertised.forEach(answer ->
                answer.status().filter(this::hasSameLeader).ifPresent(status -> unreached.remove(status.id())));
        Optional<LeaderReport> found = answers.stream()
                .filter(answer -> !unreached.isEmpty()
                        && answer.status()
                                .filter(status -> status.leader().isPresent() && hasSameLeader(status))
                                .isPresent())
                .findFirst()
                .flatMap(asked -> LeaderReport.ask(
                        asked.status().orElseThrow().id(), nodes.apply(asked.address()), unreached, sinceNanos))
                .filter(made -> !made.alive().isEmpty());
        List<HostAndPort> reported = found.stream()
                .flatMap(made -> made.alive().stream())
                .map(addresses()::get)
                .toList();
        List<Answer> all = new ArrayList<>(answers);
        for (Answer answer : advertised) {
            all.add(
                    answer.status().isPresent() && reported.contains(answer.address())
                            ? Answer.failed(
                                    answer.address(),
                                    Optional.empty(),
                                    answer.address() + ": another node answers there")
                            : answer);
        }
        return new ClusterStatus(List.copyOf(all), found);
    }

    /** Two clusters may have the same id and the same names, but not the same leader's process. Older servers do not name that. */
    private boolean hasSameLeader(NodeStatus status) {
        long own = leader().map(LeaderHint::bootId).orElse(0L);
        long other = status.leader().map(LeaderHint::bootId).orElse(0L);
        return isInThisCluster(status) && (own == other || own == 0 || other == 0);
    }

    /** The members that only the leader's report shows to be running. */
    public Set<NodeId> reported() {
        return report.map(LeaderReport::alive).orElse(Set.of());
    }

    /** Where the members take clients, as far as the nodes that answered know. */
    public Map<NodeId, HostAndPort> addresses() {
        Map<NodeId, HostAndPort> addresses = new HashMap<>();
        // A node that is behind may know a leader that is not yet among its members.
        leader().filter(leader -> !leader.clientAddress().isEmpty())
                .ifPresent(leader -> addresses.put(leader.id(), HostAndPort.parse(leader.clientAddress())));
        Stream.concat(best().stream(), statuses().stream()).forEach(status -> status.clientAddresses()
                .forEach((member, address) -> addresses.putIfAbsent(member, HostAndPort.parse(address))));
        return addresses;
    }

    /** Why members with a known address did not answer. */
    public Map<NodeId, String> failures() {
        Map<NodeId, String> failures = new TreeMap<>();
        addresses().forEach((member, address) -> answers.stream()
                .filter(answer -> answer.status().isEmpty() && answer.address().equals(address))
                .findFirst()
                .ifPresent(answer -> failures.put(member, answer.failure())));
        failures.keySet().removeAll(reported());
        return failures;
    }

    /** How well the cluster works. Meaningful only if all members were asked. */
    public ClusterHealth health() {
        ClusterHealth health = HealthVerdict.of(statuses(), failures(), findings());
        return HealthVerdict.withWarnings(
                health,
                Stream.concat(report.map(LeaderReport::note).stream(), SecurityReport.mismatches(security()).stream())
                        .toList());
    }

    /** How the nodes that answered protect their connections. Earlier versions do not say. */
    public Map<NodeId, SecurityReport> security() {
        Map<NodeId, SecurityReport> all = new TreeMap<>();
        for (Answer answer : answers) {
            answer.status().filter(this::isInThisCluster).ifPresent(status -> answer.security()
                    .ifPresent(security -> all.put(status.id(), security)));
        }
        return all;
    }

    /** The members' metadata. Where the nodes' configurations differ, a member's own counts. */
    public Map<NodeId, Map<String, String>> metadata() {
        Map<NodeId, Map<String, String>> all = new TreeMap<>();
        for (Answer answer : answers) {
            if (answer.health().isPresent()
                    && answer.status().filter(this::isInThisCluster).isPresent()) {
                NodeId self = answer.status().get().id();
                answer.health()
                        .get()
                        .metadata()
                        .forEach((member, entries) ->
                                all.merge(member, entries, (known, own) -> member.equals(self) ? own : known));
            }
        }
        return all;
    }

    /** What each member says about itself, or else what another one has heard from it. */
    private List<Health.Finding> findings() {
        Map<NodeId, List<Health.Finding>> byMember = new TreeMap<>();
        for (Answer answer : answers) {
            if (answer.health().isPresent()
                    && answer.status().filter(this::isInThisCluster).isPresent()) {
                Map<NodeId, List<Health.Finding>> known = answer.health().get().findings().stream()
                        .collect(Collectors.groupingBy(Health.Finding::member));
                known.forEach(byMember::putIfAbsent);
                NodeId self = answer.status().get().id();
                byMember.put(self, known.getOrDefault(self, List.of()));
            }
        }
        return byMember.values().stream().flatMap(List::stream).toList();
    }

    /** Fails if the cluster has no leader, or less than {@link #health()} must have. */
    public void requireHealth(OptionalInt survives) {
        requireAnyAnswer();
        requireOneCluster();
        requireLeader();
        ClusterHealth health = health();
        if (!health.isHealthy(survives)) {
            throw new CommandFailure(ExitCode.UNHEALTHY, health.summary(survives));
        }
    }

    /** Whether the nodes refuse the user, which waiting does not change. */
    public boolean isDenied() {
        return report.isEmpty() && answers.stream().anyMatch(Answer::isDenied);
    }

    /** Fails if no node answered. */
    public void requireAnyAnswer() {
        if (statuses().isEmpty()) {
            answers.stream().filter(Answer::isDenied).findFirst().ifPresent(denied -> {
                throw new AccessDeniedException(denied.failure());
            });
            throw new CommandFailure(
                    ExitCode.NOT_APPLIED,
                    answers.stream()
                            .map(answer -> answer.address().toString())
                            .collect(Collectors.joining(", ", "no node of ", " answered")));
        }
    }

    /** Fails if no node that answered knows a leader. */
    public void requireLeader() {
        if (leader().isEmpty()) {
            throw new CommandFailure(
                    ExitCode.NO_LEADER,
                    "there is no leader, according to "
                            + names(statuses().stream().map(NodeStatus::id).toList())
                            + (silent().isEmpty() ? "" : "; no answer from " + names(silent()))
                            + "; start the nodes that are down, and check that all nodes reach each other");
        }
    }

    /** Fails if nodes of another cluster answered too. */
    void requireOneCluster() {
        requireOneHistory();
        List<Answer> others = answers.stream()
                .filter(answer -> answer.status()
                        .filter(status -> !isInThisCluster(status))
                        .isPresent())
                .toList();
        if (others.isEmpty()) {
            return;
        }
        String nodes = others.stream()
                .map(answer -> answer.status().orElseThrow())
                .map(status -> status.id() + " of '" + status.clusterId() + "'")
                .collect(Collectors.joining(", "));
        long lastIndex = furthest().orElseThrow().lastIndex();
        boolean areFormer = others.stream()
                .allMatch(other -> ClientCluster.isLater(
                        lastIndex, other.status().orElseThrow().lastIndex()));
        throw new CommandFailure(
                ExitCode.SEVERAL_CLUSTERS,
                areFormer
                        ? "cluster '" + clusterId().orElseThrow() + "' began later than others that answer too: "
                                + nodes
                                + "; if these are nodes of its former cluster, stop them, and do not start them again; if not,"
                                + " name the right one with --cluster-id, or only its nodes in --cluster"
                        : "nodes of several clusters answer: cluster '"
                                + clusterId().orElseThrow() + "', and " + nodes
                                + "; name the right one with --cluster-id, or only its nodes in --cluster");
    }

    /** Of two voters with one history, the log of at least one names the other as a voter, or as removed. */
    private void requireOneHistory() {
        List<NodeStatus> statuses = statuses();
        for (NodeStatus one : statuses) {
            for (NodeStatus other : statuses) {
                if (votesWithout(one, other.id()) && votesWithout(other, one.id())) {
                    throw new CommandFailure(
                            ExitCode.SEVERAL_CLUSTERS,
                            "nodes " + one.id() + " and " + other.id() + " have different histories of cluster '"
                                    + one.clusterId() + "', as when one backup is restored on several hosts; keep one"
                                    + " history, and let the other nodes join it without their data");
                }
            }
        }
    }

    /** A promotion counts only after the joint configuration, which may still be overwritten. */
    private static boolean votesWithout(NodeStatus status, NodeId other) {
        Configuration members = status.configuration();
        return status.lastIndex() > 0
                && (members.isJoint() ? members.outgoingVoters() : members.voters()).contains(status.id())
                && !members.isVoter(other)
                && !members.removed().contains(other);
    }

    private static String names(Collection<NodeId> ids) {
        return ids.stream().map(NodeId::toString).collect(Collectors.joining(", "));
    }

    /**
     * The cluster; of several, one with a leader, and of those the latest, or else the first that answered. Empty
     * without an answer.
     */
    public Optional<String> clusterId() {
        return furthest().map(NodeStatus::clusterId);
    }

    // No stream here or in statuses(): most questions call these, and a command runs them in the interpreter.
    private Optional<NodeStatus> furthest() {
        Set<String> withLeader = withLeader();
        NodeStatus furthest = null;
        for (Answer answer : answers) {
            NodeStatus next = answer.status().orElse(null);
            if (next != null
                    && (withLeader.isEmpty() || withLeader.contains(next.clusterId()))
                    && (furthest == null || ClientCluster.isLater(next.lastIndex(), furthest.lastIndex()))) {
                furthest = next;
            }
        }
        return Optional.ofNullable(furthest);
    }

    /** The clusters of which a node knows a leader. */
    private Set<String> withLeader() {
        Set<String> clusters = new LinkedHashSet<>();
        for (Answer answer : answers) {
            if (answer.status().isPresent() && answer.status().get().leader().isPresent()) {
                clusters.add(answer.status().get().clusterId());
            }
        }
        return clusters;
    }

    public boolean isInThisCluster(NodeStatus status) {
        return clusterId().filter(status.clusterId()::equals).isPresent();
    }

    /** The clusters of all nodes that answered. */
    public Set<String> clusterIds() {
        return answers.stream()
                .flatMap(answer -> answer.status().stream())
                .map(NodeStatus::clusterId)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    public List<NodeStatus> statuses() {
        List<NodeStatus> statuses = new ArrayList<>();
        for (Answer answer : answers) {
            answer.status().ifPresent(statuses::add);
        }
        report.map(LeaderReport::leader)
                .filter(leader -> reported().contains(leader.id()))
                .ifPresent(statuses::add);
        statuses.removeIf(status -> !isInThisCluster(status));
        return statuses;
    }

    /** The leader of the latest term that a node knows of; empty if that term has none yet. */
    public Optional<LeaderHint> leader() {
        return statuses().stream()
                .filter(status -> status.leader().isPresent())
                .max(Comparator.comparingLong(NodeStatus::term))
                .filter(latest -> latest.term() == term())
                .flatMap(NodeStatus::leader);
    }

    /** The status of the leader, or else the status with the highest commit index. */
    public Optional<NodeStatus> best() {
        Optional<NodeId> leader = leader().map(LeaderHint::id);
        return statuses().stream()
                .max(Comparator.<NodeStatus, Boolean>comparing(status -> leader.equals(Optional.of(status.id())))
                        .thenComparing(NodeStatus::commitIndex));
    }

    /** Of the voters that answered, the one whose heap has the least room for the replicated state. */
    public Optional<NodeStatus> narrowest() {
        return statuses().stream()
                .filter(status ->
                        status.stateSize().isPresent() && status.configuration().isVoter(status.id()))
                .min(Comparator.comparingLong(status -> status.stateSize().get().maxBytes()));
    }

    public long term() {
        return statuses().stream().mapToLong(NodeStatus::term).max().orElse(0);
    }

    /** The members that did not answer, and that no report shows to be running. */
    public Set<NodeId> silent() {
        Set<NodeId> silent = new TreeSet<>();
        best().ifPresent(status -> silent.addAll(status.configuration().members()));
        // A node that waits without its data has the name of a member.
        statuses()
                .forEach(status ->
                        silent.removeIf(id -> id.name().equals(status.id().name())));
        silent.removeAll(reported());
        return silent;
    }

    private static List<Answer> ask(List<HostAndPort> addresses, Function<HostAndPort, RaftService> nodes) {
        List<CompletableFuture<Answer>> answers = addresses.stream()
                .map(address -> ask(address, nodes.apply(address)))
                .toList();
        return answers.stream().map(CompletableFuture::join).toList();
    }

    private static CompletableFuture<Answer> ask(HostAndPort address, RaftService service) {
        return service.submit(new ClientRequest.Status())
                .thenCombine(
                        CapService.stateOf(service, SystemClock.INSTANCE),
                        (response, cap) -> answer(address, response, cap))
                .thenCombine(HealthReport.askReport(service), Answer::with);
    }

    private static Answer answer(HostAndPort address, ClientResponse response, Optional<CapState> cap) {
        if (response instanceof ClientResponse.Status status) {
            return new Answer(address, Optional.of(status.status()), cap, "", false);
        } else if (response instanceof ClientResponse.Denied denied) {
            return new Answer(address, Optional.empty(), cap, denied.reason(), true);
        } else if (response instanceof ClientResponse.Unavailable unavailable) {
            return Answer.failed(address, cap, unavailable.reason());
        } else if (response instanceof ClientResponse.Invalid) {
            return new Answer(address, Optional.empty(), cap, NO_GROUP, false);
        } else if (response instanceof ClientResponse.Unknown unknown) {
            return Answer.failed(address, cap, unknown.reason());
        }
        return Answer.failed(address, cap, "answered " + response);
    }
}
