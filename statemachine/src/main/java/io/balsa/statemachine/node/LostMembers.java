package io.balsa.statemachine.node;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.logging.Log;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.DaemonThreads;
import io.balsa.raft.port.NodeStatus;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lets members back in that have lost their data, while this node leads. A node that waits with an empty data directory becomes a learner,
 * and replaces the voter of its name when it has caught up. Thread-safe.
 */
final class LostMembers implements AutoCloseable {
    private static final Log LOG = Log.of(LostMembers.class);
    private static final long PERIOD_MILLIS = 1_000;

    /** A voter that is silent for less may only have been restarted. */
    static final long SILENCE_MILLIS = 10_000;

    private final Supplier<NodeStatus> status;
    private final Supplier<Map<NodeId, String>> onNewDisks;
    private final Function<MembershipChange, CompletableFuture<ClientResponse>> change;
    private final ScheduledExecutorService thread;
    private volatile boolean isChanging;

    /**
     * @param status of this node
     * @param onNewDisks gives the connected nodes that came back without their data, with their addresses
     * @param change asks this node to change the members
     */
    LostMembers(
            NodeId self,
            Supplier<NodeStatus> status,
            Supplier<Map<NodeId, String>> onNewDisks,
            Function<MembershipChange, CompletableFuture<ClientResponse>> change) {
        this.status = status;
        this.onNewDisks = onNewDisks;
        this.change = change;
        this.thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("balsa-restore-" + self));
    }

    /** Begins to look for such nodes. */
    // The task runs until this object is closed, and nothing needs its future.
    @SuppressWarnings("FutureReturnValueIgnored")
    LostMembers begin() {
        thread.scheduleWithFixedDelay(this::look, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        return this;
    }

    /** Asks for the next change, if one is due. */
    void look() {
        NodeStatus now = status.get();
        if (isChanging || now.role() != Role.LEADER) {
            return;
        }
        next(now).ifPresent(due -> {
            isChanging = true;
            CompletableFuture<?> unused = change.apply(due).whenComplete((answer, failure) -> {
                isChanging = false;
                if (answer instanceof ClientResponse.Done && due instanceof MembershipChange.AddLearner add) {
                    LOG.warn("node {} has lost its data, and is let back in: it now gets all data", add.id());
                } else if (answer instanceof ClientResponse.Done && due instanceof MembershipChange.Replace replace) {
                    LOG.info("node {} has all data again, and votes", replace.learner());
                } else {
                    LOG.debug("{}: {}", due, answer, failure);
                }
            });
        });
    }

    private Optional<MembershipChange> next(NodeStatus now) {
        Configuration members = now.configuration();
        Map<NodeId, String> waiting = new TreeMap<>(onNewDisks.get());
        waiting.keySet().removeIf(id -> members.isVoter(id) || members.removed().contains(id));
        for (Map.Entry<NodeId, String> node : waiting.entrySet()) {
            NodeId id = node.getKey();
            Optional<NodeId> lost = members.voters().stream()
                    .filter(voter -> isOtherOfSameName(voter, id) && isSilent(voter, now))
                    .findFirst();
            // With several, an operator must say which one is meant.
            boolean isAlone = waiting.keySet().stream().noneMatch(other -> isOtherOfSameName(other, id));
            if (lost.isPresent() && isAlone) {
                return Optional.of(next(members, id, node.getValue(), lost.get()));
            }
        }
        return Optional.empty();
    }

    private static MembershipChange next(Configuration members, NodeId id, String address, NodeId lost) {
        if (members.isLearner(id)) {
            return new MembershipChange.Replace(lost, id);
        }
        // It may have lost its data once more, while it caught up.
        return members.learners().stream()
                .filter(learner -> learner.isOnNewDisk() && isOtherOfSameName(learner, id))
                .findFirst()
                .<MembershipChange>map(MembershipChange.Remove::new)
                .orElse(new MembershipChange.AddLearner(id, address));
    }

    private static boolean isOtherOfSameName(NodeId one, NodeId other) {
        return !one.equals(other) && one.name().equals(other.name());
    }

    private static boolean isSilent(NodeId voter, NodeStatus leader) {
        return leader.progress().stream()
                .anyMatch(member -> member.id().equals(voter) && member.silentMillis() >= SILENCE_MILLIS);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
