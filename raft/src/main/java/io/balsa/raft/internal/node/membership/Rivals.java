package io.balsa.raft.internal.node.membership;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.MembershipChange;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.Message;
import io.balsa.raft.internal.node.handoff.Observed;
import io.balsa.raft.internal.platform.threads.Task;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.MemberCommands;
import io.balsa.raft.internal.port.transport.Transport;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.Exclusion;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Keeps a server apart from its rivals: servers whose group has the same name and another history, as when one backup is restored on several
 * hosts. Raft would take the later restore for a later leader, and overwrite the other log. Thread-safe.
 *
 * <p>Every server drops a rival's messages, and a leader does not add it. The only voter of a group also stops serving, since only the operator
 * knows which history counts. A group that has grown keeps running. As a task, this class asks the peers of a restored only voter whether they are rivals.
 *
 * <pre>
 * report   magic 4 "Rivl" | is a question 1 | the sender {@link #votesWithout} the receiver 1
 * </pre>
 */
public final class Rivals implements Task {
    private static final Log LOG = Log.of(Rivals.class);

    private static final int MAGIC = 0x5269766c;
    private static final int REPORT_BYTES = 6;

    /** Only a restored log reaches this index. */
    private static final long MIN_RESTORED_INDEX = 1_000_000_000_000L;

    /** Terms from here on count from the time of a restore, in microseconds. */
    private static final long MIN_RESTORED_TERM = 1_000_000_000_000_000L;

    /** Far more elections than a member misses, and the distance between restores that are 100 ms apart. */
    private static final long MAX_MISSED_TERMS = 100_000;

    /** Earlier versions never respond, and neither do hosts that lack the group. */
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long EXPIRY_NANOS = 3 * PERIOD_NANOS;

    private final NodeId self;
    private final String clusterId;
    private final Configuration listed;
    private final Transport transport;
    private final Clock clock;
    private final MemberCommands memberCommands;
    private final String group;
    private final Supplier<Observed> state;
    private final MembershipWatch membership;
    private final Set<NodeId> peers = new ConcurrentSkipListSet<>();

    /** The listed peers that have not accepted an importer yet. It waits for them without a time limit. */
    private final Set<NodeId> unmet = new ConcurrentSkipListSet<>();

    // Guarded by this.
    /** By name, since a rival whose data is discarded returns under another ID. */
    private final Set<String> rivals = new TreeSet<>();

    private final Set<NodeId> awaited = new TreeSet<>();

    /** When each rival was last heard, unless this server is the only voter. */
    private final Map<NodeId, Long> heardNanos = new TreeMap<>();

    /** When the task started, or the last unmet peer accepted this server. */
    private volatile long startNanos;

    // Used by the task.
    private long nextNanos;

    /** @param group empty unless the server is one of many groups of a host */
    public Rivals(
            NodeId self,
            String clusterId,
            Configuration listed,
            Transport transport,
            Clock clock,
            MemberCommands memberCommands,
            String group,
            Supplier<Observed> state,
            MembershipWatch membership) {
        this.self = self;
        this.clusterId = clusterId;
        this.listed = listed;
        this.transport = transport;
        this.clock = clock;
        this.memberCommands = memberCommands;
        this.group = group;
        this.state = state;
        this.membership = membership;
    }

    /**
     * Bars the only voter of a restored group until each listed peer has responded or is unreachable. Call it before the node starts.
     *
     * @return whether this server is such a voter, so that this task must run
     */
    public synchronized boolean prepare() {
        if (!isOnlyVoter(state.get()) || state.get().lastIndex() < MIN_RESTORED_INDEX) {
            return false;
        }
        peers.addAll(listed.members());
        peers.remove(self);
        awaited.addAll(peers);
        publish();
        return true;
    }

    /**
     * Also bars this server until every listed peer has accepted it, as in a bootstrap. A program that imports into any
     * empty directory would otherwise begin a second group after a lost disk, while its peers are down. Call it after
     * {@link #prepare}.
     */
    public synchronized void awaitAllPeers() {
        unmet.addAll(peers);
        if (!unmet.isEmpty()) {
            membership.setImportWait(Optional.of(this::describeUnmet));
        }
    }

    /** Takes no lock, since the membership calls it under its own. */
    private String describeUnmet() {
        return "node " + self + " has imported its data, and waits for "
                + unmet.stream().map(NodeId::value).collect(Collectors.joining(", "))
                + ": a new group begins once all listed members have accepted it, since they may have later data."
                + " Start them, or list only this node"
                + unmet.stream()
                        .map(peer -> Founding.obstacleTo(peer, transport.obstacle(peer)))
                        .collect(Collectors.joining());
    }

    private boolean isOnlyVoter(Observed own) {
        Configuration members = own.configuration();
        return members.voters().size() == 1 && !members.isJoint() && members.isVoter(self) && own.lastIndex() > 0;
    }

    /** Whether a message may reach the core. */
    public boolean admits(Message message) {
        Observed own = state.get();
        boolean isOfLeader = message instanceof Message.AppendEntries || message instanceof Message.InstallSnapshot;
        if (isOfOtherGeneration(message, own)) {
            if (isOfLeader) {
                note(message.from(), true);
            }
            return false;
        }
        // Another leader needs the vote of the only voter, which is then in that term and does not lead it.
        if (isOfLeader && isOnlyVoter(own) && (message.term() != own.term() || own.role() == Role.LEADER)) {
            if (message.term() >= own.term()) {
                note(message.from(), true);
            }
            return false;
        }
        return true;
    }

    /**
     * A rival never catches up, so it never becomes a voter: a member that was away for any number of terms learns the current one from its
     * voters. A log with at most one entry holds no command: its server joins, or waits for a restored state.
     */
    private static boolean isOfOtherGeneration(Message message, Observed own) {
        return Math.abs(message.term() - own.term()) > MAX_MISSED_TERMS
                && Math.max(message.term(), own.term()) >= MIN_RESTORED_TERM
                && !own.configuration().isVoter(message.from())
                && own.lastIndex() > 1;
    }

    /** The rejection of a request to add a running rival; empty for all others. */
    public synchronized Optional<ClientResponse> reject(ClientRequest request) {
        if (request instanceof ClientRequest.ChangeMembership change
                && change.change() instanceof MembershipChange.AddLearner add
                && heardNanos.containsKey(add.id())
                && clock.nanoTime() - heardNanos.get(add.id()) < EXPIRY_NANOS) {
            return Optional.of(new ClientResponse.Refused(
                    false,
                    "node " + add.id() + " has another history of " + subject()
                            + ", and joins only without that data"));
        }
        return Optional.empty();
    }

    public void connected(NodeId peer) {
        peers.add(peer);
        if (hasName(unmet, peer)) {
            met(peer);
        }
    }

    private synchronized void met(NodeId peer) {
        startNanos = clock.nanoTime();
        // By name, since a peer whose data was discarded returns under another ID.
        unmet.removeIf(id -> id.name().equals(peer.name()));
        if (unmet.isEmpty()) {
            membership.setImportWait(Optional.empty());
        }
    }

    /** Returns false for a report of another kind. */
    public boolean takes(NodeId peer, byte[] report) {
        if (report.length < REPORT_BYTES || ByteBuffer.wrap(report).getInt() != MAGIC) {
            return false;
        }
        note(peer, report[5] != 0 && votesWithout(peer));
        if (report[4] != 0) {
            send(peer, false);
        }
        return true;
    }

    /**
     * Whether this server is a voter, and the peer neither is one nor was removed. In one history, that never holds in both directions.
     * A promotion counts only after the joint configuration, which may still be overwritten.
     */
    private boolean votesWithout(NodeId peer) {
        Observed own = state.get();
        Configuration members = own.configuration();
        return own.lastIndex() > 0
                && (members.isJoint() ? members.outgoingVoters() : members.voters()).contains(self)
                && !hasName(members.allVoters(), peer)
                && !hasName(members.removed(), peer);
    }

    private void send(NodeId peer, boolean isQuestion) {
        transport.sendReport(
                peer,
                ByteBuffer.allocate(REPORT_BYTES)
                        .putInt(MAGIC)
                        .put((byte) (isQuestion ? 1 : 0))
                        .put((byte) (votesWithout(peer) ? 1 : 0))
                        .array());
    }

    private static boolean hasName(Collection<NodeId> servers, NodeId server) {
        return servers.stream().anyMatch(id -> id.name().equals(server.name()));
    }

    private synchronized void note(NodeId peer, boolean isRival) {
        if (isOnlyVoter(state.get())) {
            boolean isNews = isRival ? rivals.add(peer.name()) : rivals.remove(peer.name());
            if (awaited.removeIf(id -> id.name().equals(peer.name())) || isNews) {
                publish();
            }
        } else if (isRival && heardNanos.put(peer, clock.nanoTime()) == null) {
            LOG.warn(
                    "node {} ignores node {}, which has another history of {}; stop the nodes of one history",
                    self,
                    peer,
                    subject());
        }
    }

    private void publish() {
        membership.setRivalry(!awaited.isEmpty(), rivals.isEmpty() ? Optional.empty() : Optional.of(exclusion()));
    }

    private String subject() {
        return group.isEmpty() ? "cluster '" + clusterId + "'" : "group '" + group + "'";
    }

    private Exclusion exclusion() {
        return new Exclusion(
                Exclusion.Reason.REFUSED,
                "node " + self + " has another history of " + subject() + " than " + String.join(", ", rivals)
                        + ", as when one backup is restored on several hosts, so it serves nothing. No data was changed. "
                        + (group.isEmpty()
                                ? "To keep this history, stop those nodes and restart this one. To give it up, move this node's data aside, start it so that it joins, and add it: "
                                        + memberCommands.add(self, transport.addressOf(self))
                                : "To keep one history and erase the others, stop its host, and run there: balsa recover --group "
                                        + group + " --replace"));
    }

    @Override
    public void onStart() {
        startNanos = clock.nanoTime();
        nextNanos = startNanos;
    }

    @Override
    public int doWork() {
        long now = clock.nanoTime();
        if (now - nextNanos >= 0 && isOnlyVoter(state.get())) {
            peers.stream().filter(peer -> !unmet.contains(peer)).forEach(peer -> send(peer, true));
            nextNanos = now + (keepsWaiting(now) ? RETRY_NANOS : PERIOD_NANOS);
        }
        return 0;
    }

    private synchronized boolean keepsWaiting(long nowNanos) {
        boolean isOver = nowNanos - startNanos >= MAX_WAIT_NANOS;
        if (unmet.isEmpty()
                && awaited.removeIf(peer -> isOver || transport.obstacle(peer).isPresent())) {
            publish();
        }
        return !awaited.isEmpty();
    }

    @Override
    public long idleNanos() {
        return isOnlyVoter(state.get()) ? Math.max(1, nextNanos - clock.nanoTime()) : Long.MAX_VALUE;
    }
}
