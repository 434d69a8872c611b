package io.balsa.raft.internal.members;

import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.base.logging.WarningGrace;
import io.balsa.raft.internal.members.MemberPlan.Step;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Lets members rejoin that have lost their data, and makes the membership follow the nodes' lists. Each node announces its list, and the leader
 * carries out the {@link MemberPlan}, one change at a time. It sends the requests of an operator, so it can't break safety, and it stores nothing.
 *
 * <p>One thread calls {@link #tick}, and any may call {@link #received}.
 */
public final class MemberReconciler {
    /** How often {@link #tick} is called. */
    public static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long EXPIRY_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final Log LOG = Log.of(MemberReconciler.class);

    private record Received(Announcement announcement, long nanos) {}

    private record Request(Step step, CompletableFuture<ClientResponse> response) {}

    private final MemberPolicy policy;
    private final List<String> listed;
    private final RaftService node;
    private final Transport transport;
    private final Clock clock;
    private final long startNanos;
    private final Map<NodeId, Received> announcements = new ConcurrentHashMap<>();
    private final Map<Step, Long> plannedNanos = new HashMap<>();
    private final Map<Step, String> rejections = new HashMap<>();
    /** Empty before the first tick. */
    private Optional<List<String>> dropped = Optional.empty();

    private Optional<Request> inFlight = Optional.empty();
    private List<String> pending = List.of();
    private int failures;
    private boolean awaitsShrink = true;
    private boolean hasWarnedOfRejoin;
    /** When this node last knew no leader. */
    private long leaderlessNanos;

    /** A reconciler for a node that was started with the {@code listed} voters. */
    public MemberReconciler(
            MemberPolicy policy, Collection<NodeId> listed, RaftService node, Transport transport, Clock clock) {
        this.policy = policy;
        this.listed = Announcement.namesOf(listed);
        this.node = node;
        this.transport = transport;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.leaderlessNanos = startNanos;
    }

    /** Takes what a peer has broadcast. Never blocks. */
    public void received(NodeId from, byte[] bytes) {
        if (policy.followsList() || policy.isWorker(from)) {
            Announcement.decode(bytes).ifPresent(list -> {
                policy.noteRole(from, list);
                announcements.put(from, new Received(list, clock.nanoTime()));
            });
        }
    }

    /**
     * Announces this node's list, and requests the next change if one is due.
     *
     * @param broadcast sends a message to all connected peers
     */
    public void tick(NodeStatus status, Consumer<byte[]> broadcast) {
        long now = clock.nanoTime();
        announcements.values().removeIf(received -> now - received.nanos() > EXPIRY_NANOS);
        boolean isExcluded = status.exclusion()
                .filter(why -> why.reason() != Exclusion.Reason.WAITING)
                .isPresent();
        if (status.leader().isPresent()) {
            policy.setRejoinsByRestart(false);
        } else {
            leaderlessNanos = now;
            warnIfRejoinIsOverdue(status, now);
        }
        // The list of a voter counts for changes, so it is announced only if it is to be followed.
        boolean isWorker =
                policy.isWorker(status.id()) && !status.configuration().isVoter(status.id());
        if ((policy.followsList() || isWorker) && !isExcluded) {
            Announcement own = describe(status);
            announcements.put(status.id(), new Received(own, now));
            broadcast.accept(own.encode());
        }
        // Only the start is delayed: a node that has been ready stays so.
        awaitsShrink = awaitsShrink && endsShrink(status, now);
        policy.setAwaitsShrink(awaitsShrink);
        inFlight.filter(request -> request.response().isDone()).ifPresent(this::complete);
        List<Step> steps = List.of();
        if (!isExcluded) {
            steps = status.role() == Role.LEADER ? plan(status) : planAsFollower(status, now);
        }
        plannedNanos.keySet().retainAll(steps);
        rejections.keySet().retainAll(steps);
        steps.forEach(step -> plannedNanos.putIfAbsent(step, now));
        report(steps);
        List<Step> due = steps.stream()
                .filter(step -> step.change().isPresent())
                .filter(step -> now - plannedNanos.get(step) >= step.delayNanos())
                .toList();
        if (inFlight.isEmpty() && !due.isEmpty() && !status.configuration().isJoint()) {
            // A change that keeps failing must not hold up the others.
            Step next = due.get(Math.floorMod(failures, due.size()));
            inFlight = Optional.of(new Request(
                    next,
                    node.submit(new ClientRequest.ChangeMembership(next.change().orElseThrow()))));
        }
    }

    /**
     * Whether this node is the last to restart with a list whose voters are no majority yet. Once it is ready, the rollout is complete, and the
     * others may be stopped.
     */
    private boolean endsShrink(NodeStatus status, long now) {
        List<NodeId> voters = status.configuration().allVoters();
        if (!policy.followsList()
                || !listed.contains(status.id().name())
                || 2 * listed.size() > voters.size()
                || !Announcement.namesOf(voters).containsAll(listed)) {
            return false;
        }
        List<Set<String>> others = voters.stream()
                .filter(voter -> !voter.equals(status.id()))
                .flatMap(voter -> Optional.ofNullable(announcements.get(voter)).stream())
                .map(received -> Set.copyOf(received.announcement().names()))
                .toList();
        // Peers may take long to reach a restarted pod. Once the leader does, its list arrives, unless it follows none.
        return others.isEmpty()
                ? now - leaderlessNanos <= EXPIRY_NANOS
                : others.stream().allMatch(Set.copyOf(listed)::equals);
    }

    /** The leader may lack the setting, or there may be none. */
    private void warnIfRejoinIsOverdue(NodeStatus status, long now) {
        if (!hasWarnedOfRejoin
                && status.id().isOnNewDisk()
                && status.configuration().isEmpty()
                && now - startNanos >= WarningGrace.NANOS) {
            hasWarnedOfRejoin = true;
            status.exclusion().ifPresent(waiting -> LOG.warn("still waiting to rejoin: {}", waiting.detail()));
        }
    }

    private Announcement describe(NodeStatus status) {
        if (dropped.isEmpty()) {
            dropped = Optional.of(Announcement.namesOf(status.configuration().members()).stream()
                    .filter(name -> !listed.contains(name) && !policy.workers.contains(name))
                    .toList());
        }
        List<NodeId> voters = status.configuration().allVoters();
        if (voters.isEmpty() && status.lastIndex() > 0) {
            // The start of a log names no members, so its data may be of any cluster.
            voters = List.of(status.id());
        }
        List<String> addresses = listed.stream()
                .map(name -> transport.addressOf(NodeId.of(name)).orElse(""))
                .toList();
        return new Announcement(listed, addresses, dropped.orElseThrow(), voters, policy.workers);
    }

    /** A leader without the setting reports nothing, so its followers do. */
    private List<Step> planAsFollower(NodeStatus status, long now) {
        boolean isPending = policy.followsList()
                && now - startNanos > EXPIRY_NANOS
                && !Set.copyOf(listed).equals(Set.copyOf(Announcement.namesOf(status.voters())));
        return status
                .leader()
                .map(LeaderHint::id)
                .filter(leader -> isPending && !announcements.containsKey(leader))
                .stream()
                .map(leader -> MemberPlan.blocked(
                        "apply " + policy.names.list,
                        "the leader, " + leader + ", must run with " + policy.names.follow))
                .toList();
    }

    private List<Step> plan(NodeStatus leader) {
        Map<NodeId, Announcement> lists = new TreeMap<>();
        Map<NodeId, String> addresses = new TreeMap<>(transport.onNewDisks());
        announcements.forEach((id, received) -> {
            lists.put(id, received.announcement());
            addresses.putIfAbsent(id, transport.addressOf(id).orElse(""));
        });
        if (!policy.followsList()) {
            lists.keySet().removeAll(leader.configuration().allVoters());
        }
        MemberPlan plan = new MemberPlan(leader, lists, addresses, policy);
        plan.strangers().forEach(transport::tryAddress);
        return plan.steps();
    }

    private void complete(Request request) {
        inFlight = Optional.empty();
        ClientResponse response = request.response().join();
        failures = response instanceof ClientResponse.Done ? 0 : failures + 1;
        if (response instanceof ClientResponse.Done) {
            log(request.step().change().orElseThrow());
        } else if (response instanceof ClientResponse.Refused refused && !refused.tryAgain()) {
            rejections.put(request.step(), refused.reason());
        } else {
            LOG.debug("{}: {}", request.step(), response);
        }
    }

    private static void log(MembershipChange done) {
        if (done instanceof MembershipChange.AddLearner add && add.id().isOnNewDisk()) {
            LOG.info("node {} has lost its data, and is let back in: it now gets all data", add.id());
        } else if (done instanceof MembershipChange.AddLearner add) {
            LOG.info("node {} was added as a learner", add.id());
        } else if (done instanceof MembershipChange.Replace replace) {
            LOG.info("node {} has all data again, and votes", replace.learner());
        } else if (done instanceof MembershipChange.Promote promote) {
            LOG.info("node {} has caught up, and votes", promote.id());
        } else if (done instanceof MembershipChange.Demote demote) {
            LOG.info("node {} no longer votes", demote.id());
        } else if (done instanceof MembershipChange.Remove remove) {
            LOG.info("node {} was removed", remove.id().value());
        }
    }

    private void report(List<Step> steps) {
        List<String> current = steps.stream()
                .map(step -> step.goal() + " (" + rejections.getOrDefault(step, step.reason()) + ")")
                .toList();
        current.stream()
                .filter(line -> !pending.contains(line))
                .forEach(line -> LOG.info("pending membership change: {}", line));
        pending = current;
        policy.setPending(current.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", current)));
    }
}
