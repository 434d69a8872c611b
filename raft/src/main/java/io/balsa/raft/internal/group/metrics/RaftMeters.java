package io.balsa.raft.internal.group.metrics;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.health.LinkRules;
import io.balsa.raft.internal.health.MemberRules;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.network.tls.TlsContext;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.node.requests.FailureCounts;
import io.balsa.raft.internal.node.requests.NodeFigures;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.NodeStatus;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.BaseUnits;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The meters of one Raft node in one registry. They read what the node counts anyway, when the registry asks. Thread-safe. */
public final class RaftMeters {
    /** The upper ends of the buckets, from a fast SSD to a disk that can't carry a cluster. */
    private static final Duration[] SYNC_BUCKETS = Stream.of(
                    100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000)
            .map(micros -> Duration.ofNanos(micros * 1_000L))
            .toArray(Duration[]::new);

    private static final double MILLIS_PER_SECOND = 1_000;

    private final RaftNode node;
    private final BoundMeters meters;
    private final Tags tags;
    private final Runnable measureMore;
    private final List<BoundMeters.Family> perFollower;
    private final SecurityMeters security;

    /** The followers that have gauges; null while these change. Guarded by this. */
    private List<NodeId> shownFollowers;

    private interface Figure {
        double of(NodeStatus leader, MemberProgress member);
    }

    /**
     * Registers the meters.
     *
     * @param tls the node's certificate; empty without TLS
     * @param rejected the commands that were rejected before they reached the node
     * @param measureMore updates the owner's meters whose tags change, whenever those of the followers are
     */
    public RaftMeters(
            RaftNode node,
            Optional<TlsContext> tls,
            HostMonitor host,
            FailureCounts rejected,
            BoundMeters meters,
            Tags tags,
            Runnable measureMore) {
        this.node = node;
        this.meters = meters;
        this.tags = tags;
        this.measureMore = measureMore;
        perFollower = List.of(
                perFollower(
                        "lag",
                        "Entries of the leader that a member does not have on its disk yet",
                        "entries",
                        (leader, member) -> (double) Math.max(0, leader.lastIndex() - member.matchIndex())),
                perFollower(
                        "silence",
                        "How long ago the leader last heard from a member",
                        "seconds",
                        (leader, member) -> member.silentMillis() / MILLIS_PER_SECOND),
                perFollower(
                        "learner",
                        "1 if a member is a worker or another learner, and 0 if it votes",
                        null,
                        (leader, member) -> member.voter() ? 0 : 1),
                perFollower(
                        "round.trip",
                        "How long a member took to answer the leader's latest heartbeat",
                        "seconds",
                        (leader, member) -> member.roundTripMillis() / MILLIS_PER_SECOND));
        security = new SecurityMeters(host::security, meters, tags);
        bindLeadership();
        bindMembers();
        bindLog();
        bindHealth();
        bindProcess(tls);
        for (int kind = 0; kind < node.figures().requests().size(); kind++) {
            bindRequests(kind, rejected);
        }
        meters.keepUpdating(this::measure);
        measure();
    }

    private BoundMeters.Family perFollower(String name, String description, String unit, Figure figure) {
        return meters.family("balsa.raft.follower." + name, description, unit, tags, "member", id -> {
            NodeStatus status = node.status();
            return status.progress().stream()
                    .filter(member -> member.id().toString().equals(id))
                    .mapToDouble(member -> figure.of(status, member))
                    .findFirst()
                    .orElse(Double.NaN);
        });
    }

    /** Adds and removes the gauges whose tags change. That also happens once per second. */
    public synchronized void measure() {
        List<MemberProgress> followers = node.status().progress();
        if (!areShown(followers)) {
            shownFollowers = null;
            List<NodeId> ids = followers.stream().map(MemberProgress::id).toList();
            perFollower.forEach(
                    family -> family.show(ids.stream().map(NodeId::toString).toList()));
            shownFollowers = ids;
        }
        security.measure();
        measureMore.run();
    }

    /** It runs every second for each idle group, so it allocates nothing. */
    private boolean areShown(List<MemberProgress> followers) {
        boolean areSame = shownFollowers != null && shownFollowers.size() == followers.size();
        for (int i = 0; areSame && i < followers.size(); i++) {
            areSame = followers.get(i).id().equals(shownFollowers.get(i));
        }
        return areSame;
    }

    private void bindLeadership() {
        for (Role role : Role.values()) {
            gauge(
                    "balsa.raft.role",
                    "1 for the role that the node has now, and 0 for the others",
                    null,
                    tags.and("role", role.name().toLowerCase(Locale.ROOT)),
                    own -> own.status().role() == role ? 1 : 0);
        }
        gauge("balsa.raft.term", "The term that the node is in", null, tags, own -> own.status()
                .term());
        gauge(
                "balsa.raft.leader.known",
                "1 if the node knows a leader, and 0 if not",
                null,
                tags,
                own -> own.status().leader().isPresent() ? 1 : 0);
        meters.add(TimeGauge.builder("balsa.raft.leader.unchanged", node, TimeUnit.MILLISECONDS, own -> own.figures()
                        .leaderUnchanged()
                        .toMillis())
                .description("For how long the node has known its present leader, or has had none")
                .tags(tags)::register);
        counter(
                "balsa.raft.leader.changes",
                "How often the node heard of a new leader",
                "changes",
                tags,
                RaftNode::leaderChanges);
    }

    private void bindMembers() {
        gauge(
                "balsa.raft.learner",
                "1 if the node is a worker or another learner, and 0 if not",
                null,
                tags,
                own -> own.members().isLearner(own.id()) ? 1 : 0);
        gauge("balsa.raft.members", "Members of the cluster", "members", tags, own -> own.members()
                .members()
                .size());
        gauge(
                "balsa.raft.members.reachable",
                "Members that the node has a connection to, and itself",
                "members",
                tags,
                own -> own.reachableMembers().size());
    }

    private void bindLog() {
        index("first", "The index of the first entry in the node's log", NodeStatus::firstIndex);
        index("last", "The index of the last entry in the node's log", NodeStatus::lastIndex);
        index("committed", "The index of the last entry that the node knows to be committed", NodeStatus::commitIndex);
        index("applied", "The index of the last entry that the node has applied to its state", NodeStatus::lastApplied);
        gauge(
                "balsa.raft.log.unsynced",
                "Bytes of entries that wait for the node's disk",
                BaseUnits.BYTES,
                tags,
                own -> own.figures().unsyncedBytes());
        meters.add(Timer.builder("balsa.raft.log.sync")
                        .description("How long the disk took to make entries durable")
                        .serviceLevelObjectives(SYNC_BUCKETS)
                        .tags(tags)::register)
                .ifPresent(syncs -> node.onSync(nanos -> syncs.record(nanos, TimeUnit.NANOSECONDS)));
        meters.add(Timer.builder("balsa.raft.command.wait")
                        .description("How long commands waited for their turn at the leader's log, if they had to wait")
                        .tags(tags)::register)
                .ifPresent(waits -> node.onCommandWait(nanos -> waits.record(nanos, TimeUnit.NANOSECONDS)));
    }

    private void bindHealth() {
        lag(Part.LOG, Health::logLag);
        lag(Part.APPLY, Health::stateLag);
        counter(
                "balsa.log.dropped",
                "Lines of log output that this process has dropped",
                "lines",
                tags,
                own -> Log.droppedLines());
        for (Part part : Part.values()) {
            gauge(
                    "balsa.health",
                    "0 if this part of the node is well, 1 for a warning, and 2 for a problem",
                    null,
                    tags.and("part", part.label()),
                    own -> findingsOf(own, part).stream()
                            .filter(part::isNamedBy)
                            .filter(finding -> finding.member().equals(own.id()) || MemberRules.isAboutContact(finding))
                            .mapToInt(finding -> finding.isProblem() ? 2 : 1)
                            .max()
                            .orElse(0));
        }
    }

    /** A node that is down breaks the links of all others, and raises an alert of its own. */
    private static List<Health.Finding> findingsOf(RaftNode node, Part part) {
        List<Health.Finding> all = node.health().findings();
        return part == Part.LINK ? LinkRules.amongHeard(node.members().allVoters(), all) : all;
    }

    private void lag(Part part, Function<Health, Duration> lag) {
        gauge(
                "balsa.raft.lag",
                "How long entries have recently waited for the node's disk, or for its state",
                "seconds",
                tags.and("part", part.label()),
                own -> lag.apply(own.health()).toMillis() / MILLIS_PER_SECOND);
    }

    private void bindProcess(Optional<TlsContext> tls) {
        gauge(
                "balsa.build.info",
                "Always 1; the label has the version of Balsa, with its commit and the commit's date",
                null,
                tags.and("version", node.status().version().orElse("unknown")),
                own -> 1);
        meters.add(Timer.builder("balsa.process.pause")
                        .description(
                                "For how long the node could not work: the process was stopped, collected garbage or found no free processor")
                        .tags(tags)::register)
                .ifPresent(pauses -> node.onPause(nanos -> pauses.record(nanos, TimeUnit.NANOSECONDS)));
        meters.add(TimeGauge.builder("balsa.tls.certificate.remaining", node, TimeUnit.SECONDS, own -> tls.flatMap(
                                TlsContext::ownCertificateRemains)
                        .map(rest -> (double) rest.toSeconds())
                        .orElse(Double.POSITIVE_INFINITY))
                .description(
                        "For how long the certificate chain of the node is still valid; infinite without a certificate")
                .tags(tags)::register);
        gauge(
                "balsa.tls.certificate.ends.soon",
                "1 if a certificate in the node's chain should be replaced now, and 0 if not",
                null,
                tags,
                own -> tls.filter(TlsContext::endsSoon).isPresent() ? 1 : 0);
    }

    /** @param place of the kind in {@link NodeFigures#requests()} */
    private void bindRequests(int place, FailureCounts rejected) {
        String kind = requests(node, place).kind();
        Tags ofKind = tags.and("kind", kind);
        counter("balsa.requests", "Requests that the node began to work on", null, ofKind, own -> requests(own, place)
                .accepted());
        gauge("balsa.requests.pending", "Requests that have no answer yet", null, ofKind, own -> requests(own, place)
                .pending());
        boolean isCommand = kind.equals("command");
        for (String reason : FailureCounts.reasons()) {
            counter(
                    "balsa.requests.failed",
                    "Requests that were refused or have failed",
                    null,
                    ofKind.and("reason", reason),
                    own -> requests(own, place).failed().of(reason) + (isCommand ? rejected.of(reason) : 0));
        }
    }

    private static NodeFigures.Requests requests(RaftNode node, int place) {
        return node.figures().requests().get(place);
    }

    private void index(String which, String description, ToDoubleFunction<NodeStatus> index) {
        gauge("balsa.raft.log." + which, description, "entries", tags, own -> index.applyAsDouble(own.status()));
    }

    private void gauge(String name, String description, String unit, Tags all, ToDoubleFunction<RaftNode> value) {
        meters.add(Gauge.builder(name, node, value)
                .description(description)
                .baseUnit(unit)
                .tags(all)::register);
    }

    private void counter(String name, String description, String unit, Tags all, ToDoubleFunction<RaftNode> value) {
        meters.add(FunctionCounter.builder(name, node, value)
                .description(description)
                .baseUnit(unit)
                .tags(all)::register);
    }
}
