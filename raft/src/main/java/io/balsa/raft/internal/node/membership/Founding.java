package io.balsa.raft.internal.node.membership;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.port.transport.Identification;
import io.balsa.raft.internal.port.transport.Obstacle;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Makes a server without data wait until all founders of its group have accepted it. Each founder stores which directories it has accepted.
 * So only one set of directories can ever found the group: servers that were wiped are refused and wait for ever. Thread-safe.
 */
public final class Founding {
    /** When the wait is logged first. Servers that start together have met before. */
    private static final long FIRST_WORD_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long NEXT_WORD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Log logger = Log.ofReplica(Founding.class);
    private final NodeId self;
    private final String clusterId;
    private final Identification identification;
    private final Runnable recordFounded;
    private final Runnable recordJoining;
    private final Set<NodeId> missing;
    private final Set<NodeId> absent;
    private final long startNanos;
    private Set<NodeId> told = Set.of();
    private long toldNanos;
    private volatile boolean mustJoin;

    /**
     * @param others the other founders
     * @param absent founders that will not come, as the operator says; the group begins without them after a failed attempt to connect
     * @param recordFounded makes durable that this server has founded the group, so that it does not found it again after a restart
     * @param recordJoining makes durable that this server has no initial members
     */
    public Founding(
            NodeId self,
            String clusterId,
            Collection<NodeId> others,
            Collection<NodeId> absent,
            Identification identification,
            Runnable recordFounded,
            Runnable recordJoining,
            long nowNanos) {
        this.self = self;
        this.clusterId = clusterId;
        this.identification = identification;
        this.recordFounded = recordFounded;
        this.recordJoining = recordJoining;
        this.missing = new TreeSet<>(others);
        this.absent = Set.copyOf(absent);
        this.startNanos = nowNanos;
        identification.reached(Identification.Stage.FOUNDING);
    }

    /** Whether this server still waits. */
    synchronized boolean isUnderWay() {
        return !missing.isEmpty();
    }

    /**
     * Notes that a founder has accepted this server.
     *
     * @throws io.balsa.raft.port.StorageException if it was the last founder, and this can't be made durable
     */
    synchronized void welcome(NodeId peer) {
        if (isUnderWay() && identification.isAdded()) {
            join();
        } else if (missing.contains(peer)) {
            waitNoLongerFor(peer);
        }
    }

    /** The group exists, so the list of this server never was its configuration. */
    private void join() {
        recordJoining.run();
        identification.reached(Identification.Stage.JOINING);
        mustJoin = true;
        missing.clear();
        logger.info("node {} has found cluster '{}', so it joins that instead of bootstrapping one", self, clusterId);
    }

    /** True once after this server has turned to joining: its core must then forget the initial members. Only for the driver; never blocks. */
    boolean takeJoin() {
        if (!mustJoin) {
            return false;
        }
        mustJoin = false;
        return true;
    }

    /** Checks which founders are missing, and logs them every minute. Not called while a server refuses this one. */
    synchronized void look(long nowNanos) {
        for (NodeId peer : Set.copyOf(missing)) {
            if (absent.contains(peer) && identification.obstacle(peer).isPresent()) {
                identification.giveUp(peer);
                logger.warn(
                        "node {} founds cluster '{}' without node {}, as it was told to: whatever data node {} has is lost to"
                                + " this cluster, and it must be added anew under another id",
                        self,
                        clusterId,
                        peer,
                        peer);
                waitNoLongerFor(peer);
            }
        }
        boolean isNews = !missing.equals(told) || nowNanos - toldNanos >= NEXT_WORD_NANOS;
        if (!missing.isEmpty() && nowNanos - startNanos >= FIRST_WORD_NANOS && isNews) {
            told = Set.copyOf(missing);
            toldNanos = nowNanos;
            logger.info("{}", describe());
        }
    }

    private void waitNoLongerFor(NodeId peer) {
        if (missing.size() == 1) {
            // From now on the others may run without this server. If they lose their data, it must not found the group
            // with them again.
            recordFounded.run();
        }
        missing.remove(peer);
        if (missing.isEmpty()) {
            // Comes before any vote: from now on the group consists of the directories that have met.
            identification.reached(Identification.Stage.MEMBER);
            logger.info("node {} has met all nodes with which it founds cluster '{}'", self, clusterId);
        }
    }

    /** Describes for people which founders are missing, and why. */
    synchronized String describe() {
        return "node " + self + " waits for " + String.join(", ", names())
                + ": a new cluster begins when all nodes that"
                + " found it have met once"
                + missing.stream()
                        .map(peer -> obstacleTo(peer, identification.obstacle(peer)))
                        .collect(Collectors.joining());
    }

    /** Continues a message about a wait for a peer. */
    static String obstacleTo(NodeId peer, Optional<Obstacle> obstacle) {
        return obstacle.map(why -> "; can't connect to node " + peer + " at " + why.address() + ": " + why.reason())
                .orElse("");
    }

    /** The founders that have not accepted this server yet. */
    synchronized Set<NodeId> missing() {
        return Set.copyOf(missing);
    }

    private Collection<String> names() {
        return missing.stream().map(NodeId::value).toList();
    }
}
