package io.balsa.raft.internal.node.health;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.base.heap.HaltReason;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.HealthVerdict;
import io.balsa.raft.internal.health.HostMonitor;
import io.balsa.raft.internal.health.LearnerRules;
import io.balsa.raft.internal.health.MemberContacts;
import io.balsa.raft.internal.health.MemberRules;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.health.Reading;
import io.balsa.raft.internal.health.ZoneRule;
import io.balsa.raft.internal.node.driver.RaftDriver;
import io.balsa.raft.internal.node.handoff.Observed;
import io.balsa.raft.internal.node.lifecycle.NodeLife;
import io.balsa.raft.internal.node.membership.MemberMetadata;
import io.balsa.raft.internal.port.transport.PeerDirectory;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeState;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Gathers a node's findings from its vitals, its contacts and its host, for every output. Never waits for the node's tasks. Thread-safe. */
public final class HealthView implements HostMonitor.Member {
    /** What a node tells of itself. No method waits. */
    public interface Node {
        NodeId id();

        Configuration members();

        Set<NodeId> reachableMembers();

        Optional<LeaderHint> leader();

        long leaderChanges();

        Optional<Exclusion> exclusion();

        NodeStatus status();
    }

    private final Node node;
    private final String group;
    private final NodeLife life;
    private final RaftDriver driver;
    private final MemberContacts contacts;
    private final Optional<HostMonitor> host;
    private final Clock clock;
    private final PeerDirectory directory;
    private final MemberMetadata metadata;

    /** The members whose zones were last checked. Used by the driver only. */
    private Configuration checked = Configuration.EMPTY;

    private volatile boolean isStarting = true;

    public HealthView(
            Node node,
            String group,
            NodeLife life,
            RaftDriver driver,
            Optional<HostMonitor> host,
            Clock clock,
            PeerDirectory directory,
            MemberMetadata metadata) {
        this.node = node;
        this.group = group;
        this.life = life;
        this.driver = driver;
        this.contacts = driver.health().contacts;
        this.host = host;
        this.clock = clock;
        this.directory = directory;
        this.metadata = metadata;
        // A host first needs these rules when it loses a leader, which a full heap may cause.
        FullHeap.prepare(MemberRules.class, LearnerRules.class);
    }

    /** Called by the driver while it is awake, so a group that sleeps in good health costs its host's monitor nothing. */
    public void announce() {
        if (isStarting && driver.observed().leader().isPresent()) {
            isStarting = false;
        }
        if (!metadata.isEmpty() && !checked.equals(node.members())) {
            checked = node.members();
            host.ifPresent(monitor -> monitor.checkZones(this));
        }
        if (host.isPresent() && needsAttention()) {
            host.get().follow(this);
        }
    }

    public void stop() {
        host.ifPresent(monitor -> monitor.forget(this));
        contacts.update(Set.of(), clock.nanoTime());
    }

    @Override
    public String group() {
        return group;
    }

    /** The only group of a host is always followed, so that it logs each lost leadership. */
    @Override
    public boolean needsAttention() {
        Observed now = driver.observed();
        return group().isEmpty()
                || ((now.role() == Role.LEADER || now.leader().isEmpty())
                        && node.exclusion().isEmpty()
                        && !isInFullContact());
    }

    @Override
    public boolean isStarting() {
        return isStarting;
    }

    private boolean isInFullContact() {
        Observed now = driver.observed();
        return now.leader().isPresent()
                && contacts.heard().containsAll(now.configuration().allVoters())
                && contacts.heard().containsAll(now.configuration().learners())
                && driver.progress().stream().noneMatch(MemberProgress::slow);
    }

    @Override
    public Optional<MemberRules.View> view() {
        if (!life.isRunning()) {
            return Optional.empty();
        }
        NodeStatus status = node.status();
        Set<NodeId> reachable = node.reachableMembers();
        long now = clock.nanoTime();
        // The leader has yet to hear a learner that has just joined.
        List<NodeId> expected = status.configuration().members().stream()
                .filter(member -> status.configuration().isVoter(member)
                        || !reachable.contains(member)
                        || contacts.stateOf(member, now).lastSeen().isPresent())
                .toList();
        return Optional.of(new MemberRules.View(status, reachable, contacts.silent(expected, now)));
    }

    @Override
    public List<Reading> heaps() {
        return LearnerRules.heaps(node.members(), directory::maxStateBytesOf);
    }

    @Override
    public List<Reading> zones() {
        Configuration members = node.members();
        return life.hasStopped() ? List.of() : ZoneRule.of(members, metadata.of(members));
    }

    /** What operators get, who find out themselves which members are down. */
    public HealthReport report() {
        return ofGroup().with(host.flatMap(HostMonitor::security));
    }

    private HealthReport ofGroup() {
        HealthReport report = driver.health().report();
        List<Health.Finding> findings = new ArrayList<>(report.findings());
        host.ifPresent(monitor -> {
            monitor.addWarnings(node.id(), findings);
            for (NodeId member : node.members().members()) {
                if (!member.name().equals(node.id().name())) {
                    monitor.addWarnings(member, findings);
                }
            }
        });
        findings.addAll(Reading.findings(zones()));
        findings.addAll(Reading.findings(heaps()));
        host.ifPresent(monitor -> monitor.addLinks(node.members().allVoters(), findings));
        return report.with(findings, Set.of(), metadata.of(node.members()));
    }

    /** A node that has stopped measures nothing. */
    public Health health() {
        if (life.hasStopped() || life.haltCause().isPresent()) {
            return new Health(
                    Duration.ZERO,
                    Duration.ZERO,
                    life.haltCause().map(this::halt).stream().toList());
        }
        HealthReport report = ofGroup();
        List<Health.Finding> findings = new ArrayList<>(report.findings());
        if (!isInFullContact() || node.exclusion().isPresent()) {
            view().ifPresent(view -> findings.addAll(Reading.findings(MemberRules.of(view))));
        }
        return new Health(Duration.ofNanos(report.logLagNanos()), Duration.ofNanos(report.stateLagNanos()), findings);
    }

    private Health.Finding halt(Throwable cause) {
        return Part.HALT.finding(
                node.id(), true, "has halted: " + HaltReason.of(cause) + "; remove the cause, and restart it");
    }

    public ClusterHealth verdict() {
        NodeStatus status = node.status();
        if (life.hasStopped()) {
            return HealthVerdict.seenByStopped(status, health().findings());
        }
        boolean awaitsLeader = status.leader().isEmpty() || contacts.awaitsLeader(clock.nanoTime());
        Set<NodeId> heard = awaitsLeader && life.isRunning() ? node.reachableMembers() : contacts.heard();
        return HealthVerdict.seenBy(status, heard, health().findings());
    }

    public NodeState state() {
        NodeState.Status own = life.status(
                node.leaderChanges() > 0 || node.leader().isPresent(),
                host.filter(HostMonitor::isClosed).isPresent());
        Map<NodeId, NodeState.Member> members = new HashMap<>();
        node.members().members().forEach(member -> members.put(member, contacts.stateOf(member, clock.nanoTime())));
        members.computeIfPresent(node.id(), (id, seen) -> new NodeState.Member(own, seen.lastSeen()));
        return new NodeState(own, members);
    }
}
