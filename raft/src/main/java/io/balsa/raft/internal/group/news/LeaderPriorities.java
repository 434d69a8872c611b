package io.balsa.raft.internal.group.news;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.health.Part;
import io.balsa.raft.internal.node.RaftNode;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.state.hosted.AwakeChecks;
import io.balsa.raft.internal.state.hosted.HostHeartbeats;
import io.balsa.raft.node.RaftOptions;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Health;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.NodeStatus;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Moves the leadership of groups to the members with the highest election priority. The core uses the priority only to delay elections, so the
 * hosts announce theirs to each other. A preferred follower claims the leadership itself, because only it knows when its state has caught up.
 * Thread-safe.
 */
public final class LeaderPriorities implements MemberMessages.Receiver {
    private static final Log LOG = Log.of(LeaderPriorities.class);
    private static final String TOPIC = "group-priority";

    /** Commands wait during a transfer, so one that has failed is not retried soon. */
    private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final MemberMessages messages;
    private final RaftOptions options;
    private final Map<NodeId, Integer> priorities = new ConcurrentHashMap<>();
    private final Map<String, Member> groups = new ConcurrentHashMap<>();
    private final AwakeChecks claims = new AwakeChecks();
    private final AwakeChecks census = new AwakeChecks();
    private final AwakeChecks logs = new AwakeChecks();

    // As of the last checks, by group.
    private final Map<String, Member> led = new ConcurrentHashMap<>();
    private final Map<String, Member> leaderless = new ConcurrentHashMap<>();
    private final Map<String, Member> withSickLog = new ConcurrentHashMap<>();

    private LeaderPriorities(MemberMessages messages, RaftOptions options) {
        this.messages = messages;
        this.options = options;
    }

    public static LeaderPriorities over(MemberMessages messages, RaftOptions options) {
        LeaderPriorities priorities = new LeaderPriorities(messages, options);
        messages.receive(TOPIC, priorities);
        return priorities;
    }

    /**
     * Adds this host's member of a group.
     *
     * @param priority in this group; it may differ from the host's
     * @param heartbeats empty if the group never sleeps
     */
    public Member add(String group, RaftNode node, int priority, Optional<HostHeartbeats.Replica> heartbeats) {
        Member member = new Member(group, node, priority, heartbeats);
        groups.put(group, member);
        return member;
    }

    /** Called once a second. */
    public void claimPreferred() {
        claims.run();
    }

    /** Updates what {@link #leaders} and {@link #leaderlessPercent} return. */
    public void takeCensus() {
        census.run();
    }

    /** A view of the groups that this host leads. */
    public Collection<Member> leaders() {
        return led.values();
    }

    /** The percentage of this host's groups that know no leader. */
    public long leaderlessPercent() {
        return 100L * leaderless.size() / Math.max(1, groups.size());
    }

    /** Whether a group finds fault with this host's log, which its idle groups share without noticing. */
    public boolean hasSickLog() {
        logs.run();
        return !withSickLog.isEmpty();
    }

    /** An earlier version announces none, and counts with the default. */
    private int priorityOf(NodeId member) {
        return priorities.getOrDefault(hostOf(member), RaftOptions.DEFAULT.electionPriority());
    }

    /** A member on a new disk keeps the priority that was announced under its name. */
    private static NodeId hostOf(NodeId member) {
        return member.isOnNewDisk() ? NodeId.of(member.name()) : member;
    }

    /** A message is the sender's priority in one byte, and the name of the group that it claims or offers, if any. */
    private void send(NodeId to, int priority, String group) {
        byte[] message = ((char) priority + group).getBytes(StandardCharsets.US_ASCII);
        if (!messages.send(TOPIC, to, message) && to.isOnNewDisk()) {
            // A later replica on a host of many groups.
            messages.send(TOPIC, hostOf(to), message);
        }
    }

    @Override
    public void connected(NodeId to) {
        send(to, options.electionPriority(), "");
    }

    @Override
    public void disconnected(NodeId to) {
        // Its priority stays until it announces another.
    }

    @Override
    public void received(NodeId from, byte[] bytes) {
        if (bytes.length == 1) {
            priorities.put(hostOf(from), (int) bytes[0]);
            claims.resumeAll();
        } else if (bytes.length > 1) {
            Member member = groups.get(new String(bytes, 1, bytes.length - 1, StandardCharsets.US_ASCII));
            if (member != null && bytes[0] > member.priority) {
                member.claimedBy(from);
            } else if (member != null && bytes[0] < member.priority) {
                member.lowerHost = Optional.of(hostOf(from));
                member.claimCheck.resume();
            }
        }
    }

    /** This host's member of one group. Close it before the node. */
    public final class Member implements AutoCloseable {
        private final String group;
        private final RaftNode node;
        private final int priority;
        private final AwakeChecks.Check claimCheck;
        private final List<AwakeChecks.Check> checks;
        private volatile long retryNanos = System.nanoTime();
        private volatile boolean isClosed;

        /** The last host that has led with a lower priority in this group than it has in others. */
        private volatile Optional<NodeId> lowerHost = Optional.empty();

        /** The commit index at the last call of {@link #claimIfPreferred}. */
        private long commitIndex = Long.MAX_VALUE;

        private Member(String group, RaftNode node, int priority, Optional<HostHeartbeats.Replica> heartbeats) {
            this.priority = priority;
            this.group = group;
            this.node = node;
            this.claimCheck = claims.add(heartbeats, this::claimIfPreferred);
            this.checks = List.of(
                    claimCheck, census.add(heartbeats, this::countLeader), logs.add(heartbeats, this::checkLog));
        }

        /** Returns false, since a sleeping group keeps its leader. */
        private boolean countLeader() {
            Optional<NodeId> leader = node.leader().map(LeaderHint::id);
            countIn(led, leader.equals(Optional.of(node.id())));
            countIn(leaderless, leader.isEmpty());
            return false;
        }

        /** Returns whether its log is sick. */
        private boolean checkLog() {
            boolean isSick = node.health().findingsOf(node.id()).stream().anyMatch(Part.LOG::isNamedBy);
            countIn(withSickLog, isSick);
            return isSick;
        }

        private synchronized void countIn(Map<String, Member> members, boolean belongs) {
            if (belongs && !isClosed) {
                members.put(group, this);
            } else {
                members.remove(group, this);
            }
        }

        /**
         * Claims the leadership from a leader of lower priority, if the state has applied what was committed at the last call.
         *
         * @return whether this member offers or wants the leadership
         */
        private boolean claimIfPreferred() {
            Optional<NodeId> current = node.leader().map(LeaderHint::id);
            boolean offers = priority < options.electionPriority() && current.equals(Optional.of(node.id()));
            if (offers) {
                // The followers know only the host's priority.
                successors().forEach(voter -> send(voter.id(), priority, group));
            }
            Optional<NodeId> leader = current.filter(id -> !id.equals(node.id()))
                    .filter(id -> priorityOf(id) < priority || lowerHost.equals(Optional.of(hostOf(id))));
            if (leader.isEmpty() || isClosed) {
                commitIndex = Long.MAX_VALUE;
                return offers;
            }
            NodeStatus status = node.status();
            if (status.lastApplied() >= commitIndex) {
                send(leader.get(), priority, group);
            }
            commitIndex = status.commitIndex();
            return true;
        }

        private void claimedBy(NodeId host) {
            NodeId follower = successors()
                    .filter(voter -> voter.caughtUp() && voter.id().name().equals(host.name()))
                    .map(MemberProgress::id)
                    .findFirst()
                    .orElse(null);
            if (System.nanoTime() - retryNanos < 0 || follower == null) {
                return;
            }
            LOG.info(
                    "node {} transfers the leadership of group '{}' to node {}, which has a higher priority",
                    node.id(),
                    group,
                    follower);
            handOverTo(follower);
        }

        /** The voters that could take over at once and have this host's priority; none if this group prefers this host, or soon after a failed transfer. */
        public Stream<NodeId> equalVoters() {
            return System.nanoTime() - retryNanos < 0 || lowerHost.isPresent()
                    ? Stream.of()
                    : successors()
                            .filter(voter -> voter.caughtUp()
                                    && priorityOf(voter.id()) >= priority
                                    && priorityOf(voter.id()) == options.electionPriority())
                            .map(MemberProgress::id);
        }

        public void handOverTo(NodeId follower) {
            retryNanos = System.nanoTime() + BACKOFF_NANOS;
            CompletableFuture<?> unused = transferTo(follower).thenAccept(response -> {
                // No command has waited for a transfer that was rejected.
                if (response instanceof ClientResponse.Done || response instanceof ClientResponse.Refused) {
                    retryNanos = System.nanoTime();
                }
            });
        }

        /** The voters that respond; none unless this member leads. */
        private Stream<MemberProgress> successors() {
            return node.status().progress().stream()
                    .filter(member -> member.voter() && !member.mode().equals("SNAPSHOT"))
                    .filter(member ->
                            member.silentMillis() < options.electionTimeout().toMillis());
        }

        private CompletableFuture<ClientResponse> transferTo(NodeId voter) {
            return node.submit(new ClientRequest.TransferLeadership(Optional.of(voter)));
        }

        /** Hands over to the preferred voter. Among equals, or if this fails, the node chooses the healthiest. */
        @Override
        public void close() {
            isClosed = true;
            groups.remove(group, this);
            checks.forEach(AwakeChecks.Check::cancel);
            List.of(led, leaderless, withSickLog).forEach(members -> countIn(members, false));
            List<MemberProgress> voters = successors()
                    .filter(voter ->
                            node.health().findingsOf(voter.id()).stream().noneMatch(Health.Finding::isProblem))
                    .sorted(Comparator.<MemberProgress>comparingInt(voter -> priorityOf(voter.id()))
                            .thenComparingLong(MemberProgress::matchIndex)
                            .reversed())
                    .toList();
            if (options.handoverTimeout().isZero()
                    || voters.stream()
                                    .map(voter -> priorityOf(voter.id()))
                                    .distinct()
                                    .count()
                            < 2) {
                return;
            }
            try {
                transferTo(voters.get(0).id()).get(options.handoverTimeout().toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException late) {
                LOG.debug("node {} has not taken over group '{}'", voters.get(0).id(), group, late);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
