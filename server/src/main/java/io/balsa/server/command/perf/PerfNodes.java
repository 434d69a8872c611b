package io.balsa.server.command.perf;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.HealthVerdict;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.command.connection.ClusterStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Collects the nodes' own figures during {@code perf}, and names what is slow. It uses medians, so that one pause blames nothing. Thread-safe. */
final class PerfNodes {
    /** Several times what an SSD, or a link between the zones of a region, takes. */
    private static final Duration SLOW = Duration.ofMillis(10);

    /**
     * The medians of one member; empty where it has reported none.
     *
     * @param disk how long entries waited for its log
     * @param apply how long committed entries waited for its state
     * @param roundTrip of the leader's heartbeats to it
     */
    record Node(
            NodeId id,
            boolean isLeader,
            Optional<Duration> disk,
            Optional<Duration> apply,
            Optional<Duration> roundTrip) {}

    private static final class Samples {
        final Histogram disk = new Histogram(3);
        final Histogram apply = new Histogram(3);
        final Histogram roundTrip = new Histogram(3);
    }

    private final Map<NodeId, Samples> members = new TreeMap<>();
    private Optional<NodeId> leader = Optional.empty();
    private boolean hasLeaderChanged;
    private List<String> lastProblems = List.of();
    private List<String> currentWarnings = List.of();

    /** @param isWriting whether the load writes; an idle disk would look fast */
    synchronized void sample(ClusterStatus view, boolean isWriting) {
        Optional<NodeId> current = view.leader().map(LeaderHint::id);
        if (current.isPresent()) {
            hasLeaderChanged |= leader.isPresent() && !leader.equals(current);
            leader = current;
        }
        view.best().ifPresent(this::sampleLinks);
        for (ClusterStatus.Answer answer : view.answers()) {
            Optional<Samples> samples =
                    answer.status().filter(view::isInThisCluster).map(status -> members.get(status.id()));
            if (isWriting && samples.isPresent() && answer.health().isPresent()) {
                HealthReport report = answer.health().get();
                samples.get().disk.recordValue(report.logLagNanos());
                samples.get().apply.recordValue(report.stateLagNanos());
            }
        }
        ClusterHealth health = view.health();
        lastProblems = health.problems().isEmpty() ? lastProblems : health.problems();
        // One pause, as in the warm-up, causes a warning that the medians would contradict.
        currentWarnings = health.warnings();
    }

    private void sampleLinks(NodeStatus status) {
        status.configuration().members().forEach(this::samplesOf);
        for (MemberProgress follower : status.progress()) {
            if (follower.matchIndex() > 0 && follower.silentMillis() < HealthVerdict.SILENT_MILLIS) {
                samplesOf(follower.id())
                        .roundTrip
                        .recordValue(TimeUnit.MILLISECONDS.toNanos(follower.roundTripMillis()));
            }
        }
    }

    private Samples samplesOf(NodeId member) {
        return members.computeIfAbsent(member, id -> new Samples());
    }

    synchronized List<Node> nodes() {
        List<Node> nodes = new ArrayList<>();
        members.forEach((id, samples) -> nodes.add(new Node(
                id,
                leader.equals(Optional.of(id)),
                median(samples.disk),
                median(samples.apply),
                median(samples.roundTrip))));
        return nodes;
    }

    private static Optional<Duration> median(Histogram nanos) {
        return nanos.getTotalCount() == 0
                ? Optional.empty()
                : Optional.of(Duration.ofNanos(nanos.getValueAtPercentile(50)));
    }

    /** What is slow, the last problems that {@code balsa health} would have shown, and its current warnings. */
    synchronized List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        for (Node node : nodes()) {
            // Applying needs only a CPU. A node that waits for one is also late to notice syncs and heartbeats.
            Duration byCpu = node.apply().orElse(Duration.ZERO).multipliedBy(2);
            slow(node.disk(), byCpu)
                    .ifPresent(time -> warnings.add("slow disk: entries wait " + time + " for the log of node "
                            + node.id() + "; unless its CPUs are saturated, give it a faster or dedicated disk"));
            slow(node.apply(), Duration.ZERO)
                    .ifPresent(time -> warnings.add("slow apply: committed entries wait " + time + " on node "
                            + node.id() + "; check its CPUs and garbage collection"));
            slow(node.roundTrip(), byCpu)
                    .ifPresent(time -> warnings.add("slow link: a round trip from the leader to node " + node.id()
                            + " takes " + time + "; if ping is faster, check the CPUs of both"));
        }
        if (hasLeaderChanged) {
            warnings.add("the leader changed during the run");
        }
        warnings.addAll(lastProblems);
        warnings.addAll(currentWarnings);
        return warnings;
    }

    private static Optional<String> slow(Optional<Duration> median, Duration explained) {
        return median.filter(time -> time.compareTo(SLOW) >= 0 && time.compareTo(explained) > 0)
                .map(time -> time.toMillis() + " ms");
    }
}
