package io.balsa.raft.internal.network.client;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.peers.HostAndPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which cluster a client without a cluster ID uses. {@link ClientCluster} does the I/O, and guards this object
 * with its lock.
 *
 * <p>The log of a restored cluster begins beyond all indexes of its source, so the handshake shows which of two
 * clusters began later. It does not show whether that one replaces the other, or is a copy for another environment.
 * Only the leaders tell: a replaced cluster has none.
 *
 * <p>A new client takes the only cluster with a leader, and none if several have one. If none has, it takes the latest,
 * or else the first.
 *
 * <p>A running client leaves its cluster only while that has no leader: for a later cluster, or for any other but an
 * earlier one if no node of its own responds. An election or a restart must not be taken for the end of a cluster, so
 * this has to hold for {@link #ROUNDS_BEFORE_LEAVING} rounds. One round is enough if its cluster is certainly down, and
 * has never responded beside the other.
 */
final class ClusterChoice {
    static final int ROUNDS_BEFORE_LEAVING = 10;

    /** A server that reports another ID each time must not fill the memory. */
    private static final int MAX_REPORTED = 64;

    private static final String REMEDY =
            "name the right one with --cluster-id or the client's clusterId, or list only its addresses";

    /** A server, as its last handshake described it. */
    record Server(
            HostAndPort address, NodeId node, String clusterId, long lastIndex, boolean isLeader, boolean hasLeader) {}

    /** What the client's own connections have shown since the last round. */
    enum Contact {
        /** The cluster has applied a command, so it had a leader. */
        APPLIED,
        /** A connection is open, or a server has neither responded nor failed yet. */
        POSSIBLE,
        NONE
    }

    private final Map<HostAndPort, Server> servers = new LinkedHashMap<>();
    /** The pairs of clusters that have responded in one round, one of them chosen. Each pair gets one warning. */
    private final Set<Set<String>> reported = new HashSet<>();

    /** The server of the chosen cluster whose log reaches furthest; null while there is none. */
    private Server chosen;

    private boolean isInUse;
    /** The consecutive rounds in which the chosen cluster had no leader, and another one could have replaced it. */
    private int roundsWithoutLeader;

    /** Empty before the first response, and during a {@link #conflict}. */
    Optional<String> clusterId() {
        return Optional.ofNullable(chosen).map(Server::clusterId);
    }

    /** Whether the server belongs to a cluster that began later than the chosen one. */
    boolean isLater(Server server) {
        return chosen != null && !isOwn(server) && ClientCluster.isLater(server.lastIndex(), chosen.lastIndex());
    }

    /** Whether the server belongs to a cluster that began before the chosen one. */
    private boolean isEarlier(Server server) {
        return chosen != null && !isOwn(server) && ClientCluster.isLater(chosen.lastIndex(), server.lastIndex());
    }

    boolean isOwn(Server server) {
        return chosen != null && chosen.clusterId().equals(server.clusterId());
    }

    /** The server that claimed to lead the chosen cluster. */
    Optional<HostAndPort> leader() {
        return servers.values().stream()
                .filter(server -> server.isLeader() && isOwn(server))
                .map(Server::address)
                .findFirst();
    }

    /** Why a new client can't choose; empty if it can. */
    Optional<String> conflict() {
        return chosen != null || servers.isEmpty()
                ? Optional.empty()
                : Optional.of("several clusters have a leader: "
                        + withLeader().stream().map(this::describe).collect(Collectors.joining(", and "))
                        + "; " + REMEDY);
    }

    /** Notes that the client has connected to the chosen cluster, which makes it a running one. */
    void use() {
        isInUse = true;
    }

    boolean isInUse() {
        return isInUse;
    }

    /** Whether further rounds must show if the chosen cluster has been replaced. */
    boolean isUndecided() {
        return roundsWithoutLeader > 0;
    }

    /** Notes a response outside a round. A running client never changes its cluster here. */
    void note(Server server) {
        servers.put(server.address(), server);
        if (!isInUse) {
            chooseFirst();
        } else if (isOwn(server)) {
            noteOwn(server);
        }
    }

    /**
     * Chooses again.
     *
     * @param responses those of all servers that were asked, in the order of the client's addresses
     * @return warnings about clusters that none has named yet
     */
    List<String> noteRound(List<Server> responses, Contact contact) {
        servers.clear();
        responses.forEach(server -> servers.put(server.address(), server));
        if (isInUse) {
            chooseAgain(contact);
        } else {
            chooseFirst();
        }
        if (reported.size() > MAX_REPORTED) {
            reported.clear();
        }
        List<String> warnings = new ArrayList<>();
        if (responses.stream().anyMatch(this::isOwn)) {
            for (Server other : responses) {
                if (!isOwn(other) && reported.add(pairWith(other))) {
                    warnings.add(warningAbout(other));
                }
            }
        }
        return warnings;
    }

    private void chooseFirst() {
        List<String> withLeader = withLeader();
        chosen = withLeader.size() > 1
                ? null
                : latest(servers.values().stream()
                        .filter(server -> withLeader.isEmpty() || withLeader.contains(server.clusterId()))
                        .toList());
    }

    private void chooseAgain(Contact contact) {
        List<Server> own = servers.values().stream().filter(this::isOwn).toList();
        own.forEach(this::noteOwn);
        Server successor = latest(servers.values().stream()
                .filter(server -> isLater(server) || (own.isEmpty() && !isEarlier(server)))
                .toList());
        if (successor == null || contact == Contact.APPLIED || own.stream().anyMatch(Server::hasLeader)) {
            roundsWithoutLeader = 0;
            return;
        }
        boolean isCertain = own.isEmpty() && contact == Contact.NONE && !reported.contains(pairWith(successor));
        if (isCertain || ++roundsWithoutLeader >= ROUNDS_BEFORE_LEAVING) {
            chosen = successor;
            roundsWithoutLeader = 0;
        }
    }

    private void noteOwn(Server server) {
        if (server.lastIndex() > chosen.lastIndex()) {
            chosen = server;
        }
        if (server.hasLeader()) {
            roundsWithoutLeader = 0;
        }
    }

    /** A server of the cluster that began last, or else the first one; null if there is none. */
    private static Server latest(Collection<Server> candidates) {
        Server latest = null;
        for (Server server : candidates) {
            if (latest == null || ClientCluster.isLater(server.lastIndex(), latest.lastIndex())) {
                latest = server;
            }
        }
        return latest;
    }

    private List<String> withLeader() {
        return servers.values().stream()
                .filter(Server::hasLeader)
                .map(Server::clusterId)
                .distinct()
                .toList();
    }

    private Set<String> pairWith(Server other) {
        return Set.of(chosen.clusterId(), other.clusterId());
    }

    private String warningAbout(Server other) {
        return "two clusters respond: " + describe(chosen.clusterId()) + ", and " + describe(other.clusterId())
                + "; this client uses only the first; if one has replaced the other, stop the old nodes"
                + " for good; if not, "
                + REMEDY;
    }

    private String describe(String clusterId) {
        return servers.values().stream()
                .filter(server -> server.clusterId().equals(clusterId))
                .map(server -> server.address() + " (" + server.node() + ")")
                .collect(Collectors.joining(", ", "'" + Frames.printable(clusterId) + "' at ", ""));
    }
}
