package io.balsa.raft.port;

import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Whether a cluster works, and how many more failures it survives. A voter works if it answers, the leader hears it, it has applied nearly all
 * committed entries, it reports no problem of its own, and its copy of the eventually consistent maps is complete. Immutable.
 *
 * <p>A voter that can't restart, because its files were deleted, does not count as working, although it still serves.
 * It lowers {@code survives}, but not below 0. So do working voters that can't connect to each other.
 *
 * @param leader empty without a leader
 * @param voters how many voters the cluster has
 * @param working how many of them work
 * @param survives how many of these may fail before the cluster stops, for lack of a quorum or by its {@code cap} settings; negative if it has stopped
 * @param problems a sentence for each voter that does not work, for each broken link between the others, and for each
 *     node that rejects new clients or requests
 * @param warnings what may become a problem
 * @param brokenLinks how many of the problems are broken links
 * @param rejections how many of the problems are nodes that reject requests
 */
public record ClusterHealth(
        Optional<NodeId> leader,
        int voters,
        int working,
        int survives,
        List<String> problems,
        List<String> warnings,
        int brokenLinks,
        int rejections) {
    public ClusterHealth {
        Objects.requireNonNull(leader, "leader");
        problems = List.copyOf(problems);
        warnings = List.copyOf(warnings);
    }

    /** A cluster without broken links, whose nodes reject no requests. */
    public ClusterHealth(
            Optional<NodeId> leader,
            int voters,
            int working,
            int survives,
            List<String> problems,
            List<String> warnings) {
        this(leader, voters, working, survives, problems, warnings, 0, 0);
    }

    /** Whether the cluster has a leader and no problem. Warnings do not count. */
    public boolean isHealthy() {
        return isHealthy(OptionalInt.empty());
    }

    /**
     * Whether the cluster has a leader and works as well as asked.
     *
     * @param failures how many more failures it must survive; if empty, all voters must work and reach each other, and
     *     all nodes must accept clients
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
                + (leader.isEmpty() ? "" : ", " + (rejections > 0 ? "but requests are rejected" : margin()))
                + (brokenLinks > 0 ? "; not all of them reach each other" : "")
                + (problems.size() - rejections - brokenLinks > voters - working
                        ? "; a node is at its limit of client connections"
                        : "")
                + (failures.isPresent() && survives < failures.getAsInt()
                        ? "; it must survive " + failures.getAsInt()
                        : "");
    }

    private String margin() {
        if (survives < 0) {
            // A voter also counts as failed if only the caller can't reach it.
            return "which is too few, so the cluster may have stopped";
        }
        return survives == 0
                ? "and the cluster stops if one more fails"
                : "and the cluster survives " + survives + " more " + (survives == 1 ? "failure" : "failures");
    }
}
