package io.balsa.raft.internal.health;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.port.CopyCheck;
import io.balsa.raft.port.ClusterHealth;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Turns statuses and findings into the verdict on a cluster. Pure functions. */
public final class HealthVerdict {
    /** A leader hears from each follower several times within this time. */
    public static final long SILENT_MILLIS = 2_000;

    /** With rarer heartbeats, health and membership changes would take an idle follower for a silent one. */
    public static final long MAX_HEARTBEAT_MILLIS = SILENT_MILLIS / 2;

    /** A node applies so many entries within some milliseconds. A busy one is always a little behind. */
    private static final long NEARLY_ALL = 10_000;

    private HealthVerdict() {}

    /**
     * Judges a cluster whose members were asked.
     *
     * @param answers the status of each node that answered
     * @param failures why the other members did not answer. A member without an address for clients is not among them: the leader's word counts
     * @param findings what the members have found wrong with themselves
     */
    public static ClusterHealth of(
            Collection<NodeStatus> answers, Map<NodeId, String> failures, List<Health.Finding> findings) {
        Optional<NodeStatus> latest = answers.stream()
                .filter(status -> !status.configuration().isEmpty())
                .max(Comparator.comparingLong(NodeStatus::term)
                        .thenComparing(status -> status.role() == Role.LEADER)
                        .thenComparing(status -> status.leader().isPresent())
                        .thenComparing(NodeStatus::commitIndex));
        if (latest.isEmpty()) {
            return new ClusterHealth(Optional.empty(), 0, 0, -1, List.copyOf(failures.values()), List.of());
        }
        NodeStatus best = latest.get();

        // A status is newer than a finding, and earlier versions send only the status.
        List<Health.Finding> all = new ArrayList<>(findings);
        List<Health.Finding> fullPorts = new ArrayList<>();
        for (NodeStatus status :
                answers.stream().sorted(Comparator.comparing(NodeStatus::id)).toList()) {
            List<Reading> readings = CapacityRules.of(status.id(), HostUsage.of(status), false);
            if (first(findings, status.id(), Part.CERTIFICATE::isNamedBy).isPresent()) {
                // Only the node's own warning says which certificate of its chain expires.
                readings.removeIf(reading ->
                        reading.part() == Part.CERTIFICATE && reading.finding().isPresent());
            }
            all.removeIf(finding -> finding.member().equals(status.id())
                    && readings.stream().anyMatch(reading -> reading.part().isNamedBy(finding)));
            Reading.findings(readings)
                    .forEach(finding -> (Part.CONNECTIONS.isNamedBy(finding) ? fullPorts : all).add(finding));
        }
        all.removeIf(MemberRules::isAboutContact);
        all.addAll(Reading.findings(LearnerRules.contacts(best.progress())));
        all.addAll(Reading.findings(MemberRules.slowNetworks(best.progress())));
        return judge(best, all, fullPorts, voter -> problemOf(voter, best, answers, failures));
    }

    /**
     * Judges a cluster by what one member knows.
     *
     * @param heard the members that are in contact with the leader; without a leader, with this member
     */
    public static ClusterHealth seenBy(NodeStatus own, Set<NodeId> heard, List<Health.Finding> findings) {
        return judge(
                own,
                findings,
                findings.stream().filter(Part.CONNECTIONS::isNamedBy).toList(),
                voter -> first(
                                findings,
                                voter,
                                finding -> Part.CONTACT.isNamedBy(finding) || Part.MAPS.isNamedBy(finding))
                        .or(() -> heard.contains(voter)
                                ? Optional.empty()
                                : Optional.of("node " + voter + " does not answer"))
                        .or(() -> voter.equals(own.id()) || !own.progress().isEmpty()
                                ? problemOf(voter, own, List.of(own), Map.of())
                                : Optional.empty()));
    }

    /** A member that has halted or was closed knows nothing of the others, so it blames none of them. */
    public static ClusterHealth seenByStopped(NodeStatus own, List<Health.Finding> findings) {
        List<NodeId> voters = own.configuration().allVoters();
        String problem = first(findings, own.id(), Health.Finding::isProblem)
                .orElse("node " + own.id() + " was closed: ask another member");
        return new ClusterHealth(
                Optional.empty(),
                voters.size(),
                0,
                failureTolerance(own.configuration(), voters),
                List.of(problem),
                List.of());
    }

    /** A node with a full port still votes and serves the clients that it has, so it does not lower the failure tolerance. */
    private static ClusterHealth judge(
            NodeStatus best,
            List<Health.Finding> findings,
            List<Health.Finding> fullPorts,
            Function<NodeId, Optional<String>> otherProblem) {
        Configuration members = best.configuration();
        Map<NodeId, String> failed = new LinkedHashMap<>();
        for (NodeId voter : members.allVoters()) {
            first(findings, voter, Health.Finding::isProblem)
                    .or(() -> otherProblem.apply(voter))
                    .ifPresent(problem -> failed.put(voter, problem));
        }
        Optional<NodeId> leader = best.leader().map(LeaderHint::id);
        int whileRunning = failureTolerance(members, leader, failed.keySet(), findings);
        for (NodeId voter : members.allVoters()) {
            first(findings, voter, LostFiles::preventsRestart).ifPresent(problem -> failed.putIfAbsent(voter, problem));
        }

        List<NodeId> working = members.allVoters().stream()
                .filter(voter -> !failed.containsKey(voter))
                .toList();
        // The leader needs no link between its followers, so a broken one does not make the tolerance negative either.
        int survives = countingRestarts(
                whileRunning,
                Math.min(
                        failureTolerance(members, leader, failed.keySet(), findings),
                        LinkRules.failureTolerance(members, working, findings)));
        List<String> problems = new ArrayList<>();
        failed.forEach((voter, problem) -> problems.add(LinkRules.causeOf(voter, working, findings)
                .map(cause -> problem + "; " + cause)
                .orElse(problem)));
        List<Health.Finding> brokenLinks = LinkRules.among(working, findings);
        List<Health.Finding> rejections = PolicyRules.rejections(members, findings);
        Stream.of(brokenLinks, fullPorts, rejections)
                .flatMap(List::stream)
                .forEach(finding -> problems.add(finding.detail()));

        return new ClusterHealth(
                leader,
                members.allVoters().size(),
                members.allVoters().size() - failed.size(),
                survives,
                problems,
                findings.stream()
                        .filter(finding -> !Part.LINK.isNamedBy(finding))
                        .map(Health.Finding::detail)
                        .filter(detail -> !problems.contains(detail) && !failed.containsValue(detail))
                        .distinct()
                        .toList(),
                brokenLinks.size(),
                rejections.size());
    }

    private static Optional<String> first(
            List<Health.Finding> findings, NodeId member, Predicate<Health.Finding> condition) {
        return findings.stream()
                .filter(finding -> finding.member().equals(member) && condition.test(finding))
                .map(Health.Finding::detail)
                .findFirst();
    }

    /** The same verdict with further warnings. */
    public static ClusterHealth withWarnings(ClusterHealth health, List<String> warnings) {
        return new ClusterHealth(
                health.leader(),
                health.voters(),
                health.working(),
                health.survives(),
                health.problems(),
                Stream.concat(warnings.stream(), health.warnings().stream()).toList(),
                health.brokenLinks(),
                health.rejections());
    }

    /** How many more voters may fail; negative without a quorum. A membership change needs both of its majorities. */
    public static int failureTolerance(Configuration members, Collection<NodeId> failed) {
        int tolerance = toleranceOf(members.voters(), failed);
        return members.isJoint() ? Math.min(tolerance, toleranceOf(members.outgoingVoters(), failed)) : tolerance;
    }

    /** Like the other method, for one set of voters. */
    public static int failureTolerance(int voters, int working) {
        return working - (voters / 2 + 1);
    }

    private static int failureTolerance(
            Configuration members, Optional<NodeId> leader, Set<NodeId> failed, List<Health.Finding> findings) {
        int working = members.allVoters().size() - failed.size();
        return Math.min(
                failureTolerance(members, failed), PolicyRules.failureTolerance(members, leader, working, findings));
    }

    /** The tolerance without the voters that can't restart. They still serve, so they never make it negative. */
    public static int countingRestarts(int withThem, int withoutThem) {
        return Math.min(withThem, Math.max(0, withoutThem));
    }

    private static int toleranceOf(List<NodeId> voters, Collection<NodeId> failed) {
        return failureTolerance(voters.size(), (int)
                voters.stream().filter(voter -> !failed.contains(voter)).count());
    }

    private static Optional<String> problemOf(
            NodeId voter, NodeStatus best, Collection<NodeStatus> answers, Map<NodeId, String> failures) {
        Optional<MemberProgress> progress = best.progress().stream()
                .filter(member -> member.id().equals(voter))
                .findFirst();
        // A server that has lost its data answers with the name of the member, and another id.
        Optional<NodeStatus> answer = answers.stream()
                .filter(status -> status.id().name().equals(voter.name()))
                .max(Comparator.comparing(status -> status.id().equals(voter)));
        if (answer.isEmpty() && failures.containsKey(voter)) {
            boolean isHeard = progress.filter(member -> member.silentMillis() < SILENT_MILLIS)
                    .isPresent();
            return Optional.of("node " + voter + " does not answer: " + failures.get(voter)
                    + (isHeard
                            ? " (the leader has heard it lately: if it runs, ask from where its port for clients can be reached)"
                            : ""));
        } else if (answer.isEmpty() && progress.isEmpty()) {
            return Optional.of("node " + voter + " was not asked, since its address for clients is not known");
        }
        Optional<Exclusion> exclusion = answer.flatMap(NodeStatus::exclusion);
        if (exclusion.isPresent()) {
            return exclusion.map(Exclusion::detail);
        }
        long silentMillis = progress.map(MemberProgress::silentMillis).orElse(0L);
        if (progress.filter(member -> member.matchIndex() == 0).isPresent()) {
            return Optional.of("the leader, " + best.id() + ", has not heard from node " + voter + " yet");
        } else if (silentMillis >= SILENT_MILLIS) {
            return Optional.of("the leader, " + best.id() + ", has not heard from node " + voter + " for "
                    + HealthText.round(Duration.ofMillis(silentMillis)));
        } else if (best.leader().isPresent()
                && answer.filter(status -> status.leader().isEmpty()).isPresent()) {
            return Optional.of("node " + voter + " does not know the leader yet");
        }
        // Numbers of one answer each, since a busy cluster goes on between two answers.
        long behind = Math.max(
                answer.map(status -> status.commitIndex() - status.lastApplied())
                        .orElse(0L),
                progress.map(member -> best.commitIndex() - member.matchIndex()).orElse(0L));
        return behind > NEARLY_ALL
                ? Optional.of("node " + voter + " is " + behind + " entries behind")
                : progress.filter(CommitAges::isReportedBehind)
                        .map(member -> CommitAges.describe(voter.toString()))
                        .or(() -> answer.flatMap(CopyCheck::ofIncompleteCopy));
    }
}
