package io.balsa.raft.internal.network.client;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.client.ClusterChoice.Contact;
import io.balsa.raft.internal.network.client.ClusterChoice.Server;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.network.proto.HelloReply;
import io.balsa.raft.internal.network.wire.Frames;
import io.balsa.raft.internal.network.wire.Handshake;
import io.balsa.raft.internal.network.wire.ServerKind;
import io.balsa.raft.internal.peers.HostAndPort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The one cluster that all connections of a client use. Thread-safe.
 *
 * <p>A client may name its cluster, and then rejects all others. Otherwise {@link ClusterChoice} chooses for it, since
 * its addresses may lead to several: old nodes come back after a recovery, or another environment reuses an address.
 * For that, this class asks all servers in a round: before the first request, every minute, and when a connection meets
 * another cluster. The client of a session {@linkplain #keepGreetings keeps} the connections of its first round, and
 * needs no further round while its commands are applied.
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

    /**
     * Once {@link #hasHeardEnough}, the other servers delay a round by this time at most. They may be without power.
     */
    private static final long STRAGGLER_MILLIS = 300;

    /** The longest round. */
    private static final long MAX_ROUND_MILLIS = 2_000;

    /** The time between two rounds while the choice is undecided, unless keep-alives are more frequent. */
    private static final long UNDECIDED_MILLIS = 1_000;

    /** The servers are asked again after this many keep-alives of a connection, which is a minute by default. */
    private static final int KEEP_ALIVES_BETWEEN_ROUNDS = 12;

    private static final int MAX_STORES = 256;

    private static final int MAX_MEMBERS = 16;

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
    /** Whether a command has been applied since the last round. */
    private volatile boolean hasApplied;

    private volatile boolean keepsGreetings;
    /** Whether a connection has met another cluster since the last round. */
    private volatile boolean hasMetOther;
    // Guarded by this.
    /** The greetings whose connections no link has taken yet. */
    private final Map<HostAndPort, Greeting> kept = new HashMap<>();

    private final ClusterChoice choice = new ClusterChoice();
    /**
     * The learned addresses that were accepted last. The given ones may all be outdated while the cluster is healthy.
     */
    private final Set<HostAndPort> members = new LinkedHashSet<>();

    private final Map<ServerConnection, String> connections = new HashMap<>();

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

    /** Lets the client log in on the connections of its greetings. Call it before the first request. */
    public void keepGreetings() {
        keepsGreetings = true;
    }

    /** Whether a connection to this address needs no further handshake of TLS. */
    public synchronized boolean hasGreeted(String address) {
        Greeting greeting = kept.get(HostAndPort.parse(address));
        return greeting != null && greeting.isUsable();
    }

    /** Removes the greeting that was kept for an address. */
    synchronized Optional<Greeting> takeGreeting(HostAndPort address) {
        return Optional.ofNullable(kept.remove(address)).filter(Greeting::isUsable);
    }

    /** @param mayKeep whether the client is about to connect there */
    private CompletableFuture<Optional<Handshake.Welcome>> greet(HostAndPort address, boolean mayKeep) {
        synchronized (this) {
            kept.values().removeIf(greeting -> !greeting.isUsable());
            if (mayKeep && keepsGreetings && !kept.containsKey(address) && !isConnectedTo(address)) {
                Greeting greeting = Greeting.begin(address, limits, tls, threads, true);
                kept.put(address, greeting);
                return greeting.answer();
            }
        }
        return Greeting.send(address, limits, tls, threads);
    }

    private synchronized boolean isConnectedTo(HostAndPort address) {
        return connections.keySet().stream()
                .anyMatch(connection -> connection.address().equals(address));
    }

    /** Whether the client may have no other way to its cluster than one address. */
    boolean hasFewerThanTwoAddresses() {
        return given.size() < 2;
    }

    synchronized boolean hasConnection() {
        return !connections.isEmpty();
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
        return isChosen() ? choice.clusterId().isEmpty() && choice.conflict().isEmpty() : given.size() == 1;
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
     * @return empty if the client has one address or names its cluster, or if the leader did not respond in time
     * @throws SeveralClustersException if several clusters have a leader
     */
    public Optional<HostAndPort> awaitLeader() {
        met().join();
        synchronized (this) {
            choice.conflict().ifPresent(conflict -> {
                throw new SeveralClustersException(conflict);
            });
            return choice.leader();
        }
    }

    /** Asks the servers once more if the last time is long ago. */
    void meetAgain() {
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(KEEP_ALIVES_BETWEEN_ROUNDS * limits.keepAliveMillis());
        if (addresses.size() < 2 || System.nanoTime() - lastRoundNanos < pauseNanos) {
            return;
        }
        if (keepsGreetings && hasApplied && !hasMetOther) {
            // A client never leaves a cluster that has a leader, and its standby connections would meet any other one.
            lastRoundNanos = System.nanoTime();
            hasApplied = false;
        } else {
            meet();
        }
    }

    private void meet() {
        meet(List.of());
    }

    /** @param known servers that count even if the round misses them, as it may at a name with several hosts */
    private void meet(List<Server> known) {
        if (isMeeting.compareAndSet(false, true)) {
            startRound(known);
        }
    }

    // The responses are read when the round is over.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void startRound(List<Server> known) {
        lastRoundNanos = System.nanoTime();
        Map<HostAndPort, CompletableFuture<Optional<Handshake.Welcome>>> responses = new LinkedHashMap<>();
        hasMetOther = false;
        boolean isFirst = !firstRound.isDone();
        toAsk().forEach(address -> responses.put(address, greet(address, isFirst)));
        CompletableFuture<Void> over =
                CompletableFuture.allOf(responses.values().toArray(CompletableFuture[]::new));
        long maxMillis = Math.min(MAX_ROUND_MILLIS, Math.max(1, limits.requestTimeoutMillis() / 4));
        if (!schedule(maxMillis, () -> over.complete(null))) {
            over.complete(null);
        }
        responses
                .values()
                .forEach(response -> response.thenRun(() -> {
                    if (!over.isDone() && hasHeardEnough(responses.values())) {
                        schedule(STRAGGLER_MILLIS, () -> over.complete(null));
                    }
                }));
        over.thenRun(() -> {
            List<Server> inOrder = new ArrayList<>(known);
            List<HostAndPort> late = new ArrayList<>();
            responses.forEach((address, response) -> {
                if (response.isDone()) {
                    candidate(address, response.join()).ifPresent(inOrder::add);
                } else {
                    late.add(address);
                }
            });
            boolean isUndecided = judge(inOrder, late.isEmpty());
            late.forEach(address -> responses.get(address).thenAccept(welcome -> candidate(address, welcome)
                    .ifPresent(this::note)));
            // No other round may begin meanwhile, since the choice measures time in rounds.
            long pauseMillis = Math.min(UNDECIDED_MILLIS, limits.keepAliveMillis());
            if (!isUndecided || !schedule(pauseMillis, () -> startRound(known))) {
                isMeeting.set(false);
            }
            firstRound.complete(null);
        });
    }

    /**
     * Whether most servers have responded or failed. Half of them are enough if one has responded, since that shows how
     * long a handshake takes. So one of two addresses may be silent.
     */
    static boolean hasHeardEnough(Collection<? extends CompletableFuture<? extends Optional<?>>> responses) {
        long done = responses.stream().filter(CompletableFuture::isDone).count();
        return 2 * done > responses.size()
                || (2 * done == responses.size()
                        && responses.stream()
                                .anyMatch(response ->
                                        response.isDone() && response.join().isPresent()));
    }

    /** Returns false if the client has closed. */
    // Nothing waits for the task, or cancels it.
    @SuppressWarnings("FutureReturnValueIgnored")
    private boolean schedule(long delayMillis, Runnable task) {
        try {
            threads.nextLoop().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
            return true;
        } catch (RejectedExecutionException closed) {
            return false;
        }
    }

    private synchronized Set<HostAndPort> toAsk() {
        Set<HostAndPort> all = new LinkedHashSet<>(addresses);
        all.addAll(members);
        return all;
    }

    private Optional<Server> candidate(HostAndPort address, Optional<Handshake.Welcome> response) {
        return response.filter(welcome -> !isReused(address, welcome)).map(welcome -> server(address, welcome));
    }

    private static Server server(HostAndPort address, Handshake.Welcome welcome) {
        HelloReply reply = welcome.reply();
        return new Server(
                address,
                welcome.nodeId(),
                welcome.clusterId(),
                reply.getLastIndex(),
                reply.getIsLeader(),
                reply.getIsLeader() || reply.getHasLeader());
    }

    /** Why the client does not use a server that has answered; empty if it does. */
    Optional<String> objection(HostAndPort address, Handshake.Welcome welcome) {
        String there = "this is cluster '" + Frames.printable(welcome.clusterId()) + "'";
        if (isReused(address, welcome)) {
            return Optional.of(there + ", not the one that named this address");
        }
        if (!isChosen()) {
            return wantedId.isEmpty() || wantedId.equals(welcome.clusterId()) ? Optional.empty() : Optional.of(there);
        }
        Server server = server(address, welcome);
        String objection;
        boolean isLater;
        boolean mayChange;
        synchronized (this) {
            choice.note(server);
            if (choice.isOwn(server)) {
                choice.use();
                noteMember(address);
                return Optional.empty();
            }
            objection = choice.conflict()
                    .orElseGet(() -> there + ", and the client uses the cluster '"
                            + Frames.printable(choice.clusterId().orElseThrow()) + "'");
            isLater = choice.isLater(server);
            mayChange = isLater || !isConnected();
        }
        hasMetOther = true;
        if (mayChange) {
            meet(isLater ? List.of(server) : List.of());
        }
        return Optional.of(objection);
    }

    // ---- learned addresses -----------------------------------------------------------------------------------------

    private boolean isLearned(HostAndPort address) {
        return !given.isEmpty() && !given.contains(address);
    }

    private boolean isReused(HostAndPort address, Handshake.Welcome welcome) {
        return isLearned(address) && isStranger(welcome) && !mayBeReplacement(address, welcome);
    }

    private synchronized void noteMember(HostAndPort address) {
        if (isLearned(address)) {
            members.remove(address);
            members.add(address);
            if (members.size() > MAX_MEMBERS) {
                members.remove(members.iterator().next());
            }
        }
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
                        ? greet(server, true)
                        : CompletableFuture.completedFuture(Optional.empty()));
        return greeting.thenApply(response -> {
            Handshake.Welcome welcome = response.filter(there -> !isStranger(there))
                    .orElseThrow(() -> new IllegalStateException("no node of this cluster responds at " + address));
            noteMember(server);
            if (!canCompareStores(welcome)) {
                return Optional.empty();
            }
            accept(welcome);
            return Optional.of(welcome.nodeId());
        });
    }

    private synchronized boolean isStranger(Handshake.Welcome welcome) {
        String clusterId = choice.clusterId().orElse(wantedId);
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
        if (!hasApplied) {
            hasApplied = true;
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
            isLate = isChosen() && !choice.clusterId().equals(Optional.of(clusterId));
        }
        if (isLate) {
            connection.leave("the client has changed to another cluster");
        }
    }

    private synchronized boolean isConnected() {
        return choice.clusterId().filter(connections::containsValue).isPresent();
    }

    synchronized void disconnected(ServerConnection connection) {
        connections.remove(connection);
    }

    private synchronized void note(Server server) {
        choice.note(server);
    }

    /**
     * Chooses again after a round.
     *
     * @param isComplete whether each server has responded or failed
     * @return whether another round must follow
     */
    private boolean judge(List<Server> responses, boolean isComplete) {
        List<String> warnings;
        List<ServerConnection> left = new ArrayList<>();
        Optional<String> before;
        Optional<String> after;
        boolean isUndecided;
        synchronized (this) {
            Contact ifOpen = hasApplied ? Contact.APPLIED : Contact.POSSIBLE;
            before = choice.isInUse() ? choice.clusterId() : Optional.empty();
            warnings = choice.noteRound(responses, isComplete && !isConnected() ? Contact.NONE : ifOpen);
            hasApplied = false;
            after = choice.clusterId();
            isUndecided = choice.isUndecided();
            connections.forEach((connection, clusterId) -> {
                if (!after.equals(Optional.of(clusterId))) {
                    left.add(connection);
                }
            });
        }
        warnings.forEach(LOG::warn);
        if (before.isPresent() && !before.equals(after)) {
            String reason = "the client has changed to cluster '" + Frames.printable(after.orElseThrow()) + "'";
            LOG.warn("{}, since '{}' has no leader", reason, Frames.printable(before.get()));
            left.forEach(connection -> connection.leave(reason));
            onChange.run();
        }
        return isUndecided;
    }
}
