package io.balsa.raft.internal.health;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The findings of a voter that can't connect to another, and what they mean for the verdict. They are warnings, since
 * neither end is known to be at fault, and either may still lead. Pure functions.
 */
public final class LinkRules {
    /** The part carries the name of the peer. */
    private static final String PREFIX = "link-to-";

    /** The exact tolerance tries each combination of failures. With more voters, a lower bound replaces it. */
    private static final int MAX_VOTERS_FOR_EXACT = 11;

    private LinkRules() {}

    /**
     * A member has no connection to a peer.
     *
     * @param cause follows the name of the peer, and begins with its address
     */
    public static Health.Finding broken(NodeId member, NodeId peer, String cause) {
        return new Health.Finding(
                member,
                PREFIX + peer.name(),
                false,
                "node " + member + " can't connect to node " + peer + " at " + cause);
    }

    static boolean isLink(Health.Finding finding) {
        return finding.part().startsWith(PREFIX);
    }

    /** Whether a finding is about a connection to this peer. */
    static boolean leadsTo(Health.Finding finding, NodeId peer) {
        return finding.part().equals(PREFIX + peer.name());
    }

    private static boolean comesFrom(Health.Finding finding, NodeId member) {
        return isLink(finding) && finding.member().name().equals(member.name());
    }

    /** The broken links whose ends are both among these members. */
    public static List<Health.Finding> among(Collection<NodeId> members, List<Health.Finding> findings) {
        return findings.stream()
                .filter(finding -> members.stream().anyMatch(member -> comesFrom(finding, member))
                        && members.stream().anyMatch(member -> leadsTo(finding, member)))
                .toList();
    }

    /**
     * The broken links of a member that the leader hears, to others that it hears. All others have findings of their
     * own.
     */
    public static List<Health.Finding> amongHeard(List<NodeId> voters, List<Health.Finding> findings) {
        Set<NodeId> silent = findings.stream()
                .filter(Part.CONTACT::isNamedBy)
                .map(Health.Finding::member)
                .collect(Collectors.toSet());
        return findings.stream().anyMatch(Part.LEADER::isNamedBy)
                ? List.of()
                : among(voters.stream().filter(voter -> !silent.contains(voter)).toList(), findings);
    }

    /**
     * One broken link that may explain why a member does not work. A link to it comes first, since the member itself
     * also fails to connect to the voters that are down.
     *
     * @param working the voters that work
     */
    public static Optional<String> causeOf(NodeId member, Collection<NodeId> working, List<Health.Finding> findings) {
        return findings.stream()
                .filter(finding -> leadsTo(finding, member)
                        ? working.stream().anyMatch(other -> comesFrom(finding, other))
                        : comesFrom(finding, member) && working.stream().anyMatch(other -> leadsTo(finding, other)))
                .min(Comparator.comparing((Health.Finding finding) -> !leadsTo(finding, member))
                        .thenComparing(Health.Finding::member))
                .map(Health.Finding::detail);
    }

    /**
     * How many of the working voters may fail, whichever they are, so that the others still elect a leader. It is
     * negative if they could elect none now. A member sends only on its own connection, so a pair needs both.
     */
    public static int failureTolerance(Configuration members, List<NodeId> working, List<Health.Finding> findings) {
        List<Set<NodeId>> pairs = new ArrayList<>();
        for (Health.Finding link : among(working, findings)) {
            pairs.add(working.stream()
                    .filter(voter -> comesFrom(link, voter) || leadsTo(link, voter))
                    .collect(Collectors.toSet()));
        }
        Set<Set<NodeId>> broken = Set.copyOf(pairs);
        int withAllLinks = toleranceOf(members, working);
        if (broken.isEmpty() || working.size() > MAX_VOTERS_FOR_EXACT) {
            // Without one end of each broken link, the others all reach each other.
            return withAllLinks - broken.size();
        }
        int tolerance = -1;
        while (tolerance < withAllLinks && survives(members, working, broken, tolerance + 1, 0)) {
            tolerance++;
        }
        return tolerance;
    }

    /** Tries each choice of so many failures among the voters from the index {@code first} on. */
    private static boolean survives(
            Configuration members, List<NodeId> running, Set<Set<NodeId>> broken, int failures, int first) {
        if (failures == 0) {
            return electsLeader(members, running, broken);
        }
        for (int i = first; i < running.size(); i++) {
            List<NodeId> rest = new ArrayList<>(running);
            rest.remove(i);
            if (!survives(members, rest, broken, failures - 1, i)) {
                return false;
            }
        }
        return true;
    }

    /**
     * A voter that reaches no quorum can't win. It may also have the longest log, and then votes for no other. So the
     * election is certain only if some voters are left after all those have been dropped, again and again.
     */
    private static boolean electsLeader(Configuration members, List<NodeId> running, Set<Set<NodeId>> broken) {
        List<NodeId> electable = running.stream()
                .filter(voter -> toleranceOf(members, reachedBy(voter, running, broken)) >= 0)
                .toList();
        return !electable.isEmpty() && (electable.size() == running.size() || electsLeader(members, electable, broken));
    }

    private static List<NodeId> reachedBy(NodeId voter, List<NodeId> running, Set<Set<NodeId>> broken) {
        return running.stream()
                .filter(other -> other.equals(voter) || !broken.contains(Set.of(voter, other)))
                .toList();
    }

    private static int toleranceOf(Configuration members, List<NodeId> running) {
        return HealthVerdict.failureTolerance(
                members,
                members.allVoters().stream()
                        .filter(voter -> !running.contains(voter))
                        .toList());
    }
}
