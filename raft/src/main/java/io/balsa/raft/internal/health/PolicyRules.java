package io.balsa.raft.internal.health;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.port.Health;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The findings of a {@link RequestPolicy}, and what they mean for the verdict. They are warnings, since a problem would bar the member from leading,
 * and all members usually have the same settings. Pure functions.
 */
public final class PolicyRules {
    /** The part carries the number, so that nodes of every version pass it on. It is no {@link Part}, because a chosen trade-off must raise no alert. */
    private static final Pattern NEEDS_VOTERS = Pattern.compile("needs-(\\d{1,4})-voters");

    /** A restart of a node usually ends sooner. */
    private static final Duration LOG_DELAY = Duration.ofSeconds(10);

    private PolicyRules() {}

    /** A member fails some requests now. */
    public static Health.Finding rejects(NodeId member, String requests, String causeAndRemedy) {
        return Part.REQUESTS.finding(member, false, "does not serve " + requests + ": " + causeAndRemedy);
    }

    /** A member's setting needs more voters than a quorum. Members with the same setting share one line of the verdict. */
    public static Health.Finding needsVoters(NodeId member, int voters, String requests, String setting) {
        return new Health.Finding(
                member,
                "needs-" + voters + "-voters",
                false,
                setting + ", so " + requests + " need " + voters + " working voters, which is more than a quorum");
    }

    /** A member accepts writes that fewer nodes store than a setting asks for. */
    public static Health.Finding lacksCopies(NodeId member, int copies, String setting, String remedy) {
        return new Health.Finding(
                member,
                Part.COPIES.label(),
                false,
                "writes get only " + copies + (copies == 1 ? " copy" : " copies") + ", but " + setting + "; " + remedy);
    }

    /** The rejections that make a cluster unhealthy. Those of a worker remain warnings, like its failure. */
    static List<Health.Finding> rejections(Configuration members, List<Health.Finding> findings) {
        return findings.stream()
                .filter(finding -> Part.REQUESTS.isNamedBy(finding) && members.isVoter(finding.member()))
                .toList();
    }

    /** How many more failures the members' settings allow; negative if the leader rejects requests already. */
    static int failureTolerance(
            Configuration members, Optional<NodeId> leader, int working, List<Health.Finding> findings) {
        int tolerance = Integer.MAX_VALUE;
        for (Health.Finding finding : findings) {
            Matcher needed = NEEDS_VOTERS.matcher(finding.part());
            if (needed.matches()) {
                tolerance = Math.min(tolerance, working - Integer.parseInt(needed.group(1)));
            }
        }
        for (Health.Finding rejection : rejections(members, findings)) {
            // A follower may be elected after the next failure.
            tolerance = Math.min(tolerance, leader.equals(Optional.of(rejection.member())) ? -1 : 0);
        }
        return tolerance;
    }

    /** What a member logs of its own findings. */
    static List<Reading> readings(NodeId self, List<Health.Finding> findings) {
        return List.of(
                reading(Part.REQUESTS, findings, time -> "the settings of node " + self + " no longer reject requests"),
                reading(
                        Part.COPIES,
                        findings,
                        time -> "node " + self + " no longer accepts writes with too few copies"));
    }

    private static Reading reading(Part part, List<Health.Finding> findings, Function<Duration, String> recovery) {
        return findings.stream()
                .filter(part::isNamedBy)
                .findFirst()
                .map(finding -> Reading.warning(part, "", finding.member(), finding.detail())
                        .loggedAfter(LOG_DELAY))
                .orElseGet(() -> Reading.well(part, "", recovery));
    }
}
