package io.balsa.raft.internal.hosts.catalog;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks for one call whether the catalog has a group's latest members. Used with the catalog's lock held.
 *
 * <p>The group acknowledges a change of members before any catalog notes it. That change is in the logs of a majority of the voters, so there
 * is none if half of them report the catalog's members. Otherwise the most recent replica that responds decides. If none does, the catalog
 * stands: an application may start its replicas only after the call.
 */
final class MembersCheck {
    static final String LAGS = "a change of members is in flight; try again, and see `balsa status` if that persists";

    /** How long a call waits for this check if it must also work for a group that is stuck. */
    private static final long MAX_WAIT_TICKS = 50;

    private static final Comparator<NodeStatus> RECENCY = Comparator.comparingLong(NodeStatus::term)
            .thenComparing(status -> status.role() == Role.LEADER)
            .thenComparingLong(NodeStatus::lastIndex);

    private final GroupCatalog catalog;
    private final Predicate<NodeId> concernsHost;
    private Map<NodeId, CompletableFuture<ClientResponse>> responses = Map.of();

    /** The catalog's members when the replicas were asked. */
    private Configuration asked = Configuration.EMPTY;

    private Optional<Configuration> latest = Optional.empty();
    private int ticksUntilRetry;

    MembersCheck(GroupCatalog catalog, Predicate<NodeId> concernsHost) {
        this.catalog = catalog;
        this.concernsHost = concernsHost;
    }

    static boolean isOverdue(CallTimeout timeout) {
        return timeout.hasWaited(MAX_WAIT_TICKS);
    }

    /** Whether the catalog has each change on those hosts that was acknowledged before the first poll. Call it once per tick. */
    boolean poll(Name name) {
        if (name.known.phase() != Incarnation.Phase.ACTIVE || isCurrent(name)) {
            return true;
        }
        // A new leader may have discarded the change.
        if (--ticksUntilRetry <= 0 && (latest.isPresent() || haveAllResponded())) {
            ticksUntilRetry = GroupCatalog.TICKS_PER_RETRY;
            asked = name.known.members();
            responses = catalog.submitToReplicas(name, new ClientRequest.Status());
        }
        latest = evaluate();
        return isCurrent(name);
    }

    /** Whether a voter in the catalog is a learner again; see {@link Incarnation#members}. */
    boolean isDemoted(NodeId member) {
        return asked.isVoter(member)
                && latest.filter(members -> members.isLearner(member)).isPresent();
    }

    private boolean isCurrent(Name name) {
        return latest.filter(members -> Stream.concat(members.members().stream(), members.removed().stream())
                        .filter(id -> concernsHost.test(Incarnation.hostOf(id)))
                        .allMatch(id -> stageOf(id, members) <= stageOf(id, name.known.members())))
                .isPresent();
    }

    /** 0 for a stranger, 1 for a learner, 2 for a voter, and 3 for a member that is leaving or has left. */
    private static int stageOf(NodeId id, Configuration members) {
        if (members.voters().contains(id)) {
            return 2;
        } else if (members.isLearner(id)) {
            return 1;
        }
        return members.isVoter(id) || members.removed().contains(id) ? 3 : 0;
    }

    private boolean haveAllResponded() {
        Set<NodeId> peers = catalog.host.peers();
        return responses.entrySet().stream()
                .allMatch(response -> response.getValue().isDone() || !peers.contains(response.getKey()));
    }

    private Optional<Configuration> evaluate() {
        boolean isComplete = haveAllResponded();
        List<NodeStatus> replicas = new ArrayList<>();
        for (CompletableFuture<ClientResponse> pending : responses.values()) {
            ClientResponse response = pending.getNow(null);
            isComplete &= !(response instanceof ClientResponse.Busy);
            if (response instanceof ClientResponse.Status replica) {
                replicas.add(replica.status());
            }
        }
        long agreeing = replicas.stream()
                .filter(replica ->
                        asked.isVoter(replica.id()) && replica.configuration().equals(asked))
                .count();
        if (2 * agreeing >= asked.voters().size()) {
            return Optional.of(asked);
        }
        return isComplete
                ? Optional.of(replicas.stream()
                        .max(RECENCY)
                        .map(NodeStatus::configuration)
                        .orElse(asked))
                : Optional.empty();
    }
}
