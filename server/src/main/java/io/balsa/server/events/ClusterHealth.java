package io.balsa.server.events;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.port.CertificateLife;
import io.balsa.raft.port.ConnectionCounts;
import io.balsa.raft.port.CopyCheck;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import io.balsa.server.DurationFormat;
import io.balsa.server.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * Whether a cluster works, and how many more failures it survives. A voter works if it answers, the leader hears it, it has applied nearly all
 * committed entries, it reports no problem of its own, and its copy of the eventually consistent maps is complete.
 *
 * @param leader empty without a leader
 * @param voters how many voters the cluster has
 * @param working how many of them work
 * @param survives how many of these may fail before the cluster stops; negative if too few work already
 * @param problems a sentence for each voter that does not work, and for each node that rejects new clients
 * @param warnings what may become a problem
 */
public record ClusterHealth(
        Optional<NodeId> leader, int voters, int working, int survives, List<String> problems, List<String> warnings) {
    /** A leader hears from each follower several times within this time. */
    public static final long SILENT_MILLIS = 2_000;

    /** A node applies so many entries within some milliseconds. A busy one is always a little behind. */
    private static final long NEARLY_ALL = 10_000;

    /**
     * Judges a cluster.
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
        Configuration members = best.configuration();
        Map<NodeId, String> problems = new LinkedHashMap<>();
        for (NodeId voter : members.allVoters()) {
            findings.stream()
                    .filter(finding -> finding.isProblem() && finding.member().equals(voter))
                    .map(Health.Finding::detail)
                    .findFirst()
                    .or(() -> problemOf(voter, best, answers, failures))
                    .ifPresent(problem -> problems.put(voter, problem));
        }
        int survives = spare(members.voters(), problems);
        return new ClusterHealth(
                best.leader().map(LeaderHint::id),
                members.allVoters().size(),
                members.allVoters().size() - problems.size(),
                members.isJoint() ? Math.min(survives, spare(members.outgoingVoters(), problems)) : survives,
                Stream.concat(problems.values().stream(), fullPorts(answers)).toList(),
                Stream.concat(
                                findings.stream()
                                        .map(Health.Finding::detail)
                                        .filter(detail -> !problems.containsValue(detail)),
                                warnings(best, answers).stream())
                        .toList());
    }

    /** The same verdict with one more warning. */
    public ClusterHealth withWarning(String warning) {
        return new ClusterHealth(
                leader,
                voters,
                working,
                survives,
                problems,
                Stream.concat(Stream.of(warning), warnings.stream()).toList());
    }

    /** Such a node still votes and serves the clients that it has, so it does not lower {@link #survives}. */
    private static Stream<String> fullPorts(Collection<NodeStatus> answers) {
        return answers.stream()
                .sorted(Comparator.comparing(NodeStatus::id))
                .flatMap(status -> status
                        .connections()
                        .filter(ConnectionCounts::isFull)
                        .map(counts -> Capacity.ofConnections(status.id(), counts))
                        .stream());
    }

    private static int spare(List<NodeId> voters, Map<NodeId, String> problems) {
        long working =
                voters.stream().filter(voter -> !problems.containsKey(voter)).count();
        return (int) working - (voters.size() / 2 + 1);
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
                    + DurationFormat.round(Duration.ofMillis(silentMillis)));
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
                : answer.flatMap(CopyCheck::ofIncompleteCopy);
    }

    private static List<String> warnings(NodeStatus best, Collection<NodeStatus> answers) {
        List<String> warnings = new ArrayList<>();
        for (NodeStatus status : answers) {
            status.certificate()
                    .filter(CertificateLife::endsSoon)
                    .ifPresent(life -> warnings.add("the certificate of node " + status.id() + " ends in "
                            + rest(life.remaining()) + ": replace the file; no restart is needed"));
            status.memory().ifPresent(use -> use.exhausted()
                    .forEach(share -> warnings.add(Capacity.ofShare(status.id(), share))));
        }
        for (MemberProgress member : best.progress()) {
            if (member.slow() && member.silentMillis() < SILENT_MILLIS) {
                warnings.add("node " + member.id() + " answers the leader only after " + member.roundTripMillis()
                        + " ms: the network between them is slow, or its machine is busy");
            }
        }
        return warnings;
    }

    private static String rest(Duration remaining) {
        return remaining.toDays() >= 2 ? remaining.toDays() + " days" : DurationFormat.round(remaining);
    }

    /**
     * Whether the cluster has a leader and works as well as asked.
     *
     * @param failures how many more failures it must survive; if empty, all voters must work, and all nodes must accept clients
     */
    public boolean isHealthy(OptionalInt failures) {
        return leader.isPresent() && (failures.isPresent() ? survives >= failures.getAsInt() : problems.isEmpty());
    }

    /** The verdict in one line. */
    public String summary(OptionalInt failures) {
        String verdict = isHealthy(failures) ? "healthy: " : "not healthy: ";
        if (voters == 0) {
            return verdict + "no member of a cluster answers";
        }
        return verdict
                + leader.map(id -> id + " leads, ").orElse("there is no leader, ")
                + working + " of " + voters + (voters == 1 ? " voter works" : " voters work")
                + (leader.isEmpty() ? "" : ", " + margin())
                + (problems.size() > voters - working ? "; a node is at its limit of client connections" : "")
                + (failures.isPresent() && survives < failures.getAsInt()
                        ? "; it must survive " + failures.getAsInt()
                        : "");
    }

    private String margin() {
        return survives <= 0
                ? "and the cluster stops if one more fails"
                : "and the cluster survives " + survives + " more " + (survives == 1 ? "failure" : "failures");
    }

    /** The fields that the commands and the HTTP port show. */
    public Map<String, Object> json(OptionalInt failures) {
        return new JsonObject()
                .with("healthy", isHealthy(failures))
                .with("summary", summary(failures))
                .with("leader", leader.orElse(null))
                .with("voters", voters)
                .with("working", working)
                .with("survives", leader.isEmpty() ? 0 : Math.max(0, survives))
                .with("problems", problems)
                .with("warnings", warnings);
    }
}
