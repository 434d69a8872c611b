package io.balsa.cap.internal.manager;

import io.balsa.cap.CapKey;
import io.balsa.cap.CapOptions;
import io.balsa.cap.CapState;
import io.balsa.cap.CapStrategy;
import io.balsa.cap.gossip.Copies;
import io.balsa.cap.internal.options.CapValues;
import io.balsa.cap.internal.options.StrategyChecks;
import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.health.PolicyRules;
import io.balsa.raft.port.Health;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What a node's options mean for its health at one moment: the requests that they reject, the failures that they allow, and missing copies. Immutable. */
final class CapFindings {
    /**
     * A setting that needs some nodes.
     *
     * @param spare how many more of them may fail; negative if too few are reachable
     */
    private record Need(String setting, String requests, int spare) {}

    private final CapOptions options;
    private final CapState state;
    private final Configuration members;
    private final Set<NodeId> reachable;

    /** @param connected the members to which the node has a connection; the state knows only the voters */
    CapFindings(CapOptions options, CapState state, Configuration members, Set<NodeId> connected) {
        this.options = options;
        this.state = state;
        this.members = members;
        reachable = new TreeSet<>(connected);
        reachable.addAll(state.reachable());
        reachable.removeAll(state.unreachable());
        reachable.retainAll(members.members());
    }

    /** @param isCacheOnly whether the node is degraded, and rejects writes for that */
    List<Health.Finding> list(boolean isCacheOnly) {
        NodeId self = state.node();
        // Other rules report a node that has no quorum, or is no member.
        if (!members.isMember(self) || (!state.hasQuorum() && !StrategyChecks.hasAvailableData(options.rules()))) {
            return List.of();
        }
        List<Health.Finding> findings = new ArrayList<>();
        if (isCacheOnly) {
            findings.add(PolicyRules.rejects(
                    self,
                    "writes",
                    "it is degraded, and " + setting(CapKey.DEGRADATION_STRATEGY, "cache_only")
                            + "; see `balsa cap status` for the cause, then run `balsa cap recover " + self + "`"));
        }
        Need strictest =
                needs().stream().min(Comparator.comparingInt(Need::spare)).orElseThrow();
        int neededVoters =
                (int) members.voters().stream().filter(reachable::contains).count() - strictest.spare;
        if (strictest.spare < 0) {
            findings.add(PolicyRules.rejects(
                    self,
                    strictest.requests,
                    "it reaches " + reachable.size() + " of "
                            + members.members().size() + " nodes, and " + strictest.setting + "; " + remedy()));
        } else if (neededVoters > Copies.QUORUM.of(members.voters().size())) {
            findings.add(PolicyRules.needsVoters(self, neededVoters, strictest.requests, strictest.setting));
        }
        int factor = options.consistency().replicationFactor();
        if (reachable.size() < factor) {
            findings.add(PolicyRules.lacksCopies(
                    self, reachable.size(), setting(CapKey.REPLICATION_FACTOR, factor), remedy()));
        }
        return findings;
    }

    /** Mirrors {@link Refusals}, and the copies that {@code ServedData} waits for. */
    private List<Need> needs() {
        List<Need> needs = new ArrayList<>();
        if (options.strategy() == CapStrategy.CA) {
            needs.add(new Need(
                    setting(CapKey.STRATEGY, "ca"),
                    "requests",
                    -state.unreachable().size()));
        }
        int minNodes = options.availability().minAvailableNodes();
        needs.add(new Need(setting(CapKey.MIN_AVAILABLE_NODES, minNodes), "writes", reachable.size() - minNodes));
        addNeeds(CapKey.WRITE_CONSISTENCY, options.consistency().write(), "writes", needs);
        addNeeds(CapKey.READ_CONSISTENCY, options.consistency().read(), "reads", needs);
        return needs;
    }

    private void addNeeds(CapKey key, Copies copies, String requests, List<Need> needs) {
        String setting = setting(key, CapValues.nameOf(copies));
        if (copies == Copies.ALL) {
            needs.add(new Need(setting, requests, -state.unreachable().size()));
        }
        if (options.strategy() == CapStrategy.AP) {
            // Unlike the log, maps count workers.
            int spare = reachable.size() - copies.of(members.members().size());
            needs.add(new Need(setting, requests + " of maps", spare));
        }
    }

    private String remedy() {
        String missing = members.members().stream()
                .filter(member -> !reachable.contains(member))
                .map(NodeId::toString)
                .collect(Collectors.joining(", "));
        return (missing.isEmpty() ? "add nodes" : "start or reconnect " + missing) + ", or change the setting";
    }

    private static String setting(CapKey key, Object value) {
        return key.path() + " is " + value;
    }
}
