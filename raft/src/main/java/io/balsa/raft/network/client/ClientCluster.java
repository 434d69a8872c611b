package io.balsa.raft.network.client;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.logging.Log;
import io.balsa.raft.network.connection.NetworkThreads;
import io.balsa.raft.network.connection.Tls;
import io.balsa.raft.network.wire.Frames;
import io.balsa.raft.network.wire.Handshake;
import io.balsa.raft.network.wire.ServerKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * The one cluster that all connections of a client use. Thread-safe.
 *
 * <p>A client may name its cluster, and then refuses all others. Otherwise this class chooses for it. After a recovery, nodes of the former
 * cluster may come back, and the client may know addresses of both clusters. Without a choice it would get the answers of both in turn.
 *
 * <p>The log of a cluster that replaces another one begins beyond all indexes of that one. So of two clusters, the one whose log reaches
 * further is the later one. Before its first request, the client asks all its addresses for their clusters, and chooses the latest. It asks
 * again every minute. A client that meets a later cluster changes to it, and never goes back.
 *
 * <p>Founded clusters all begin with small indexes, so none of them is later than another. Then the client stays with the first in the order
 * of its addresses, until no server of it answers.
 *
 * <p>An address that a server has named may mean something else in the client's network, or be reused later, and clusters often share an ID. So
 * each server lists its own data directory and those of its peers. At such an address, the list must overlap with those of the servers that the
 * client has accepted before. This prevents accidents; only TLS authenticates a server.
 *
 * <p>The last leader's address is exempt, since an operator may recover the cluster there, with a new data directory.
 */
public final class ClientCluster {
    private static final Log LOG = Log.of(ClientCluster.class);

    /** The log of a founded cluster never grows as far as this. That of a cluster that replaces another one begins beyond it. */
    private static final long FIRST_OF_SUCCESSORS = 1_000_000_000_000L;

    /** A server without an answer, such as one without power, delays the first request of a client by this time at most. */
    private static final long LONGEST_DELAY_MILLIS = 300;

    /** The servers are asked again after this many keep-alives of a connection, which is a minute by default. */
    private static final int KEEP_ALIVES_BETWEEN_ROUNDS = 12;

    /** The number of remembered warnings. A server that says another id each time must not fill the memory. */
    private static final int MAX_TOLD = 64;

    private static final int MAX_STORES = 256;

    /** A server as it answered last. */
    private record Met(HostAndPort address, NodeId node, String clusterId, long lastIndex, boolean isLeader) {}

    private final String wantedId;
    private final List<HostAndPort> given;
    /** The servers among whose clusters this object chooses. */
    private final List<HostAndPort> addresses;

    private final ServiceConnectionLimits limits;
    private final Tls tls;
    private final NetworkThreads threads;
    private final CompletableFuture<Void> firstRound = new CompletableFuture<>();
    private final AtomicBoolean isMeeting = new AtomicBoolean();
    private volatile long lastRoundNanos;
    private volatile Runnable onChange = () -> {};
    private final RecentStores stores = new RecentStores(MAX_STORES);
    private final ProbeLookups probeLookups = new ProbeLookups();
    private volatile boolean isCoordination;
    /** The server that applied the client's last command; null before the first. */
    private volatile HostAndPort lastLeader;
    // Guarded by this.
    /** The server of the chosen cluster whose log reaches furthest; null before the choice. */
    private Met chosen;

    private final Map<HostAndPort, Met> servers = new LinkedHashMap<>();
    private final Map<ServerConnection, String> connections = new HashMap<>();
    /** The pairs of clusters that a warning has named. */
    private final Set<List<String>> told = new HashSet<>();

    private ClientCluster(
            String wantedId,
            List<HostAndPort> addresses,
            ServiceConnectionLimits limits,
            Tls tls,
            NetworkThreads threads) {
        this.wantedId = Objects.requireNonNull(wantedId, "clusterId");
        this.given = List.copyOf(addresses);
        this.addresses = wantedId.isEmpty() ? given : List.of();
        this.limits = limits;
        this.tls = tls;
        this.threads = threads;
    }

    /** For a connection that takes exactly this cluster, or each cluster that answers if the id is empty. */
    public static ClientCluster named(String clusterId) {
        return new ClientCluster(clusterId, List.of(), ServiceConnectionLimits.DEFAULT, Tls.NONE, null);
    }

    /**
     * For all connections of one client.
     *
     * @param clusterId the cluster that the client names; empty if this object shall choose
     * @param addresses the servers that the client knows at first, at least one
     * @param limits the other arguments are those of the connections
     */
    public static ClientCluster of(
            String clusterId,
            List<HostAndPort> addresses,
            ServiceConnectionLimits limits,
            Tls tls,
            NetworkThreads threads) {
        return new ClientCluster(clusterId, addresses, limits, tls, threads);
    }

    /**
     * Whether a cluster has replaced another one, or one before it.
     *
     * @param lastIndex how far its log reaches
     * @param otherLastIndex how far the log of the other cluster reaches
     */
    public static boolean isLater(long lastIndex, long otherLastIndex) {
        return lastIndex >= FIRST_OF_SUCCESSORS && lastIndex > otherLastIndex;
    }

    /** Sets what happens when the client has left a cluster for another one. It must not block. */
    public void onChange(Runnable action) {
        onChange = action;
    }

    /** The cluster that the client named; empty if it named none. */
    String wantedId() {
        return wantedId;
    }

    /** Whether the client was given this address and no other. */
    boolean isOnlyAddress(HostAndPort address) {
        return given.equals(List.of(address));
    }

    /** Whether the client has no other address, or none of its addresses has ever led to a server. */
    synchronized boolean hasMetNoServer() {
        return isChosen() ? chosen == null : given.size() == 1;
    }

    /** Whether this object chooses the cluster. */
    boolean isChosen() {
        return !addresses.isEmpty();
    }

    // ---- meeting the servers ---------------------------------------------------------------------------------------

    /** Completed when the servers had time to say to which clusters they belong. A client with one address does not wait. */
    CompletableFuture<Void> met() {
        if (addresses.size() < 2) {
            return CompletableFuture.completedFuture(null);
        }
        if (!firstRound.isDone()) {
            meet();
        }
        return firstRound;
    }

    /**
     * Waits until the servers have said to which cluster they belong, as the first request would, and returns the one that claimed to lead it.
     * To start there saves a redirect and a handshake. Must not be called on a network thread.
     *
     * @return empty if the client has one address or names its cluster, if the leader did not respond in time, or if the servers are older
     */
    public Optional<HostAndPort> awaitLeader() {
        met().join();
        synchronized (this) {
            for (Met server : servers.values()) {
                if (server.isLeader() && server.clusterId().equals(chosen.clusterId())) {
                    return Optional.of(server.address());
                }
            }
            return Optional.empty();
        }
    }

    /** Asks the servers once more if the last time is long ago. */
    void meetAgain() {
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(KEEP_ALIVES_BETWEEN_ROUNDS * limits.keepAliveMillis());
        if (addresses.size() > 1 && System.nanoTime() - lastRoundNanos >= pauseNanos) {
            meet();
        }
    }

    // The answers are read when the time is over.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void meet() {
        if (!isMeeting.compareAndSet(false, true)) {
            return;
        }
        lastRoundNanos = System.nanoTime();
        Map<HostAndPort, CompletableFuture<Optional<Handshake.Welcome>>> answers = new LinkedHashMap<>();
        addresses.forEach(address -> answers.put(address, Greeting.send(address, limits, tls, threads)));
        CompletableFuture<Void> all = CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new));
        long delayMillis = Math.min(LONGEST_DELAY_MILLIS, Math.max(1, limits.requestTimeoutMillis() / 4));
        all.whenComplete((met, failure) -> {
            List<Met> inOrder = new ArrayList<>();
            answers.forEach((address, answer) -> {
                if (answer.isDone()) {
                    answer.join().ifPresent(welcome -> inOrder.add(met(address, welcome)));
                } else {
                    answer.thenAccept(late -> late.ifPresent(welcome -> objection(address, welcome)));
                }
            });
            judge(inOrder, true);
            isMeeting.set(false);
            firstRound.complete(null);
        });
        try {
            threads.nextLoop().schedule(() -> all.complete(null), delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            all.complete(null);
        }
    }

    private static Met met(HostAndPort address, Handshake.Welcome welcome) {
        return new Met(
                address,
                welcome.nodeId(),
                welcome.clusterId(),
                welcome.reply().getLastIndex(),
                welcome.reply().getIsLeader());
    }

    /** Why the client does not use a server that has answered; empty if it does. */
    Optional<String> objection(HostAndPort address, Handshake.Welcome welcome) {
        String there = "'" + Frames.printable(welcome.clusterId()) + "'";
        if (isLearned(address) && isStranger(welcome) && !mayBeReplacement(address, welcome)) {
            return Optional.of("this is cluster " + there + ", not the one that named this address");
        }
        if (!isChosen()) {
            return wantedId.isEmpty() || wantedId.equals(welcome.clusterId())
                    ? Optional.empty()
                    : Optional.of("this is cluster " + there);
        }
        Met used = judge(List.of(met(address, welcome)), false);
        if (used.clusterId().equals(welcome.clusterId())) {
            return Optional.empty();
        }
        boolean isFormer = isLater(used.lastIndex(), welcome.reply().getLastIndex());
        if (!isFormer && !isConnected()) {
            // Perhaps the cluster of this client is gone, and another was founded at its addresses.
            meet();
        }
        return Optional.of("this is cluster " + there + ", and the client uses the " + (isFormer ? "later " : "")
                + "cluster '" + Frames.printable(used.clusterId()) + "'");
    }

    // ---- learned addresses -----------------------------------------------------------------------------------------

    private boolean isLearned(HostAndPort address) {
        return !given.isEmpty() && !given.contains(address);
    }

    /** Whether a server must pass a handshake without credentials before it gets them. The port of a group takes no such greeting. */
    boolean needsGreeting(HostAndPort address) {
        return isCoordination && isLearned(address);
    }

    /** Notes a server that the client uses. */
    void accept(Handshake.Welcome welcome) {
        isCoordination = ServerKind.of(welcome.reply()) == ServerKind.COORDINATION;
        welcome.reply().getClusterStoresList().forEach(stores::add);
    }

    /**
     * Finds out, without credentials, which node of the client's cluster responds at an address.
     *
     * @param hasCredentials whether the client has any. Then an address is of no use if it would get them in plain text, as beside an SSH tunnel
     * @return fails if none does; empty if the cluster ID is right, but a server is too old to show more
     */
    public CompletableFuture<Optional<NodeId>> identify(String address, boolean hasCredentials) {
        HostAndPort server = HostAndPort.parse(address);
        CompletableFuture<Optional<Handshake.Welcome>> greeting = probeLookups
                .add(() -> threads.resolve(server.host()))
                .thenCompose(hosts -> !hasCredentials || Arrays.stream(hosts).allMatch(tls::isSecretTo)
                        ? Greeting.send(server, limits, tls, threads)
                        : CompletableFuture.completedFuture(Optional.empty()));
        return greeting.thenApply(response -> {
            Handshake.Welcome welcome = response.filter(there -> !isStranger(there))
                    .orElseThrow(() -> new IllegalStateException("no node of this cluster responds at " + address));
            if (!canCompareStores(welcome)) {
                return Optional.empty();
            }
            accept(welcome);
            return Optional.of(welcome.nodeId());
        });
    }

    private synchronized boolean isStranger(Handshake.Welcome welcome) {
        String clusterId = chosen == null ? wantedId : chosen.clusterId();
        return (!clusterId.isEmpty() && !clusterId.equals(welcome.clusterId()))
                || (canCompareStores(welcome)
                        && Collections.disjoint(stores.toList(), welcome.reply().getClusterStoresList()));
    }

    /**
     * Whether a server gets the same check as one at a configured address. While the client has a connection to its cluster, only a
     * restored or recovered one can have replaced that.
     */
    private synchronized boolean mayBeReplacement(HostAndPort address, Handshake.Welcome welcome) {
        return address.equals(lastLeader)
                && (welcome.reply().getLastIndex() >= FIRST_OF_SUCCESSORS || connections.isEmpty());
    }

    /** Notes that a server has applied a command of the client. */
    void appliedBy(HostAndPort address) {
        // This runs for each command, and a volatile read costs less than a write.
        if (!address.equals(lastLeader)) {
            lastLeader = address;
        }
    }

    private boolean canCompareStores(Handshake.Welcome welcome) {
        return welcome.reply().getClusterStoresCount() > 0 && !stores.toList().isEmpty();
    }

    // ---- the choice ------------------------------------------------------------------------------------------------

    void connected(ServerConnection connection) {
        String clusterId = connection.server().orElseThrow().clusterId();
        boolean isLate;
        synchronized (this) {
            connections.put(connection, clusterId);
            isLate = isChosen() && !chosen.clusterId().equals(clusterId);
        }
        if (isLate) {
            connection.leave("the client has changed to another cluster");
        }
    }

    private synchronized boolean isConnected() {
        return connections.containsValue(chosen.clusterId());
    }

    synchronized void disconnected(ServerConnection connection) {
        connections.remove(connection);
    }

    /**
     * Chooses again after some servers have answered.
     *
     * @param areAll whether these are all answers of a round. If the chosen cluster is not among them, it may be gone
     * @return a server of the chosen cluster; null if none has ever answered
     */
    private Met judge(List<Met> answers, boolean areAll) {
        Met before;
        Met after;
        List<String> news = new ArrayList<>();
        List<ServerConnection> left = new ArrayList<>();
        synchronized (this) {
            before = chosen;
            boolean isGone = areAll
                    && chosen != null
                    && !isConnected()
                    && answers.stream().noneMatch(answer -> answer.clusterId().equals(chosen.clusterId()));
            if (areAll) {
                servers.clear();
            }
            for (Met answer : answers) {
                servers.put(answer.address(), answer);
                if (isBetter(answer, isGone)) {
                    chosen = answer;
                    isGone = false;
                }
            }
            after = chosen;
            if (told.size() > MAX_TOLD) {
                told.clear();
            }
            for (Met server : servers.values()) {
                // If neither is later, the chosen cluster may be gone. The next round shows it.
                boolean isCertain = areAll || isLater(after.lastIndex(), server.lastIndex());
                if (isCertain
                        && !server.clusterId().equals(after.clusterId())
                        && told.add(List.of(after.clusterId(), server.clusterId()))) {
                    news.add(describe(server));
                }
            }
            connections.forEach((connection, clusterId) -> {
                if (!clusterId.equals(after.clusterId())) {
                    left.add(connection);
                }
            });
        }
        news.forEach(LOG::warn);
        left.forEach(connection ->
                connection.leave("the client has changed to cluster '" + Frames.printable(after.clusterId()) + "'"));
        if (before != null && !before.clusterId().equals(after.clusterId())) {
            onChange.run();
        }
        return after;
    }

    private boolean isBetter(Met answer, boolean isGone) {
        if (chosen == null) {
            return true;
        }
        return chosen.clusterId().equals(answer.clusterId())
                ? answer.lastIndex() > chosen.lastIndex()
                : isLater(answer.lastIndex(), chosen.lastIndex())
                        || (isGone && !isLater(chosen.lastIndex(), answer.lastIndex()));
    }

    private String describe(Met other) {
        String used = "'" + Frames.printable(chosen.clusterId()) + "'";
        String unused = "'" + Frames.printable(other.clusterId()) + "'";
        return isLater(chosen.lastIndex(), other.lastIndex())
                ? "cluster " + used + " at " + nodesOf(chosen) + " began later than cluster " + unused + " at "
                        + nodesOf(other) + "; this client uses only " + used + "; if " + unused
                        + " is its former cluster, stop those nodes, and do not start them again; if not, give this client only"
                        + " the addresses of one cluster, or the id of the right one"
                : "two clusters answer: " + used + " at " + nodesOf(chosen) + ", and " + unused + " at "
                        + nodesOf(other)
                        + "; this client uses only " + used
                        + "; give it only the addresses of one cluster, or the id of the right one";
    }

    private String nodesOf(Met one) {
        return servers.values().stream()
                .filter(server -> server.clusterId().equals(one.clusterId()))
                .map(server -> server.address() + " (" + server.node() + ")")
                .collect(Collectors.joining(", "));
    }
}
