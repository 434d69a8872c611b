package io.balsa.raft.internal.client.engine;

import io.balsa.raft.core.MemberProgress;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.heap.FullHeap;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.CertificateLife;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Keeps the {@link LearnedMembers} of a client current, also while it is idle. It polls the status of the server that has served last, whose
 * connection is open anyway, and probes new addresses. Its requests are not {@link Call}s, so they are not traced, and no call waits for them.
 * A client that was never used disconnects after each poll, since servers limit their connections. Owned by the loop.
 */
public final class MemberPoller {
    /** A client learns at most this many addresses. */
    public static final int MAX_MEMBERS = 16;

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The clients of any number of groups that share connections poll at most ten times per second together, on average. */
    private static final long SPREAD_NANOS_PER_CLIENT = TimeUnit.MILLISECONDS.toNanos(200);

    /** An unused client polls up to this much earlier, so that those of one process don't all connect at once. */
    private static final long UNUSED_JITTER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Backoff PROBES = Backoff.ofMillis(2_500, 60_000);

    static {
        // A poll may be the first to use them.
        FullHeap.prepare(Role.class, Exclusion.class, MemberProgress.class, CertificateLife.class);
    }

    /** What differs between the kinds of clients. No method may block. */
    public interface Servers {
        /**
         * Finds out, without credentials, which node of the client's cluster responds at an address.
         *
         * @return fails if none does; empty if only the server's status can tell
         */
        CompletableFuture<Optional<NodeId>> identify(String address);

        /** Whether a server may lack the client's group, and then redirects to one that has it. */
        default boolean redirect() {
            return false;
        }

        /** The number of clients that share the connections. */
        default int clients() {
            return 1;
        }

        /** Passes on to those clients what this one knows. */
        default void share(List<String> learned, List<String> forgotten) {}

        /** The addresses that those clients have learned. */
        default List<String> shared() {
            return List.of();
        }

        /** Present if the client keeps a connection to each server. */
        default Optional<Standby> standby() {
            return Optional.empty();
        }
    }

    /**
     * What a client with {@linkplain StandbyLinks standby connections} provides. Neither function may block.
     *
     * @param isGreeted whether a connection to an address is open already, and only lacks the login
     * @param onContact runs in the loop. It gets false when the client has no connection and a new attempt at each
     *     address has failed, and true when it has a connection again
     */
    public record Standby(Predicate<String> isGreeted, Consumer<Boolean> onContact) {
        /** Servers that are identified like the given ones, and at each of which the client keeps a connection. */
        public Servers at(Servers identifying) {
            return new Servers() {
                @Override
                public CompletableFuture<Optional<NodeId>> identify(String address) {
                    return identifying.identify(address);
                }

                @Override
                public Optional<Standby> standby() {
                    return Optional.of(Standby.this);
                }
            };
        }
    }

    private final Dispatcher dispatcher;
    private final Endpoints endpoints;
    private final Loop loop;
    private final Servers servers;
    private final Random random;
    private final LearnedMembers members;

    /** Spreads the clients over the learned members. */
    private final int offset;

    /** The servers to poll until one has a current status. */
    private final Deque<String> round = new ArrayDeque<>();

    private final Set<String> probing = new HashSet<>();
    private final Set<String> haveServed = new HashSet<>();

    /** The server to poll first; null if there is none. */
    private String source;

    /** Stops the polls until a call succeeds, since each would cost a password check and a line in the audit log. */
    private boolean isDenied;

    /** Whether any call has succeeded. */
    private boolean isUsed;

    /** Whether a failure has caused a poll since the last tick. */
    private boolean hasPolledEarly;

    /** Null unless the client keeps a connection to each server. It does so once it is used. */
    private final StandbyLinks standby;

    private long polls;
    private int probeRounds;
    private long nextProbeNanos;
    private Runnable takeBack = () -> {};
    private Runnable cancelTick = () -> {};

    MemberPoller(Dispatcher dispatcher, Servers servers, Random random) {
        this.dispatcher = dispatcher;
        this.endpoints = dispatcher.endpoints();
        this.loop = dispatcher.loop();
        this.servers = servers;
        this.random = random;
        this.members = new LearnedMembers(endpoints.configured());
        this.offset = random.nextInt(Integer.MAX_VALUE);
        this.standby = servers.standby()
                .map(client -> new StandbyLinks(dispatcher, client, random))
                .orElse(null);
        endpoints.setShared(servers::shared);
    }

    /** Forgets the probes in flight, and schedules the next poll unless the client is closed. */
    void reset() {
        probing.clear();
        if (standby != null) {
            standby.reset();
        }
        scheduleTick();
    }

    private void updateStandby() {
        if (standby != null && isUsed) {
            standby.update();
        }
    }

    /** Notes a successful call. A server that is new to the client suggests a membership change, so it is polled at once. */
    void served(String address) {
        isUsed = true;
        isDenied = false;
        if (!address.equals(source)) {
            source = address;
            if (standby != null) {
                // The last source may be frozen, and a poll is no reason to dial it again.
                takeBack.run();
            }
            if (haveServed.add(address)) {
                round.clear();
                loop.execute(this::refresh);
            }
        }
    }

    /** Notes that a call found a server unavailable. If that one was just removed, it can still name its successors. */
    void unavailable() {
        if (source != null && !hasPolledEarly) {
            hasPolledEarly = true;
            probeRounds = 0;
            loop.execute(this::refresh);
        }
    }

    private void refresh() {
        if (isOpen() && !isDenied) {
            poll();
            probe();
            updateStandby();
        }
    }

    private boolean isOpen() {
        return dispatcher.whyClosed() == null;
    }

    private void scheduleTick() {
        cancelTick.run();
        if (isOpen()) {
            long spreadNanos = Math.max(0, servers.clients() - 1) * SPREAD_NANOS_PER_CLIENT;
            long intervalNanos = INTERVAL_NANOS - (isUsed ? 0 : random.nextLong(UNUSED_JITTER_NANOS));
            cancelTick = loop.schedule(intervalNanos + random.nextLong(spreadNanos + 1), () -> {
                scheduleTick();
                hasPolledEarly = false;
                refresh();
                probeBypassed();
                if (standby != null) {
                    standby.offerIdle(source);
                }
            });
        }
    }

    // ---- polls -----------------------------------------------------------------------------------------------------

    /** Also serves as the timeout of the previous poll. */
    private void poll() {
        if (round.isEmpty()) {
            round.addAll(endpoints.candidates(false));
            if (source != null) {
                round.remove(source);
                round.addFirst(source);
            }
            // The standby connections return at their own pace, which spreads the clients of a restarted server.
            round.removeIf(endpoints::isDisconnectedFrom);
        }
        pollNext();
    }

    private void pollNext() {
        if (!round.isEmpty()) {
            pollAt(round.remove(), servers.redirect());
        }
    }

    private void pollAt(String address, boolean mayRedirect) {
        long poll = ++polls;
        send(address, new ClientRequest.Status(), response -> {
            if (response instanceof ClientResponse.Status there) {
                update(address, there.status());
            } else if (response instanceof ClientResponse.Denied && (source == null || source.equals(address))) {
                isDenied = true;
            } else if (poll == polls && mayRedirect) {
                followRedirect(address, poll);
            } else if (poll == polls) {
                pollNext();
            }
        });
    }

    /** A host redirects every request for a group that has moved, except that for its status. */
    private void followRedirect(String address, long poll) {
        send(address, HealthReport.request(), response -> {
            if (poll == polls) {
                Optional<LeaderHint> hint =
                        response instanceof ClientResponse.NotLeader moved ? moved.leader() : Optional.empty();
                hint.map(LeaderHint::clientAddress)
                        .filter(endpoints::mayConnectTo)
                        .ifPresentOrElse(host -> pollAt(host, false), this::pollNext);
            }
        });
    }

    /** @param handler gets null if the address is malformed */
    private void send(String address, ClientRequest request, Consumer<ClientResponse> handler) {
        takeBack.run();
        CompletableFuture<ClientResponse> sent = Futures.begin(() -> {
            RaftService service = endpoints.service(address);
            CompletableFuture<ClientResponse> response = service.submit(request);
            takeBack = () -> service.takeBack(response);
            return response;
        });
        whileOpen(sent, response -> {
            // A service without a connection is kept, since a new one would log the same failure again.
            if (!isUsed && !(response instanceof ClientResponse.Unavailable)) {
                disconnectIf(address::equals);
            }
            handler.accept(response);
        });
    }

    private void update(String address, NodeStatus status) {
        List<String> forgotten = members.usable();
        if (members.update(address, status)) {
            probeRounds = 0;
        }
        forgotten.removeAll(members.usable());
        publish(forgotten);
        if (LearnedMembers.isCurrent(status)) {
            source = address;
            round.clear();
            disconnectIf(other -> !isUsed || !(members.keeps(other) || other.equals(source)));
        } else if (status.exclusion().isPresent()) {
            pollNext();
        }
        probe();
    }

    /** A connection stays open until its calls have completed, since closing it would make their outcome unknown. */
    private void disconnectIf(Predicate<String> isUnneeded) {
        Set<String> unneeded = endpoints.connectedAddresses();
        unneeded.removeIf(isUnneeded.negate());
        if (!unneeded.isEmpty()) {
            dispatcher.pending().copy().forEach(call -> call.server().ifPresent(unneeded::remove));
            unneeded.forEach(endpoints::forget);
            haveServed.removeAll(unneeded);
        }
    }

    private void publish(List<String> forgotten) {
        List<String> learned = new ArrayList<>(members.usable());
        Collections.rotate(learned, offset);
        endpoints.setMembers(learned, members.retired());
        servers.share(learned, forgotten);
    }

    // ---- probes ----------------------------------------------------------------------------------------------------

    private void probe() {
        if (standby != null && probeOverStandbys()) {
            return;
        }
        if (probeRounds > 0 && dispatcher.nanoTime() - nextProbeNanos < 0) {
            return;
        }
        nextProbeNanos = dispatcher.nanoTime() + PROBES.delayNanos(probeRounds++);
        for (String address : members.unconfirmed()) {
            if (!address.equals(source)) {
                probe(address);
            }
        }
    }

    /**
     * Finds out which members the configured addresses lead to, without a handshake. Only the other members then need a
     * probe. Returns whether any response is awaited.
     */
    private boolean probeOverStandbys() {
        List<String> addresses = members.unconfirmed().stream()
                .filter(address -> members.isUnprobed(address) && standby.isOpenOrOpening(address))
                .toList();
        for (String address : addresses) {
            if (probing.add(address)) {
                whileOpen(
                        Futures.begin(() -> endpoints.service(address).submit(new ClientRequest.Status())),
                        response -> {
                            probed(address, memberIn(response));
                            probe();
                        });
            }
        }
        return !addresses.isEmpty();
    }

    private void probe(String address) {
        if (probing.add(address)) {
            whileOpen(Futures.begin(() -> servers.identify(address)), node -> {
                if (node != null && node.isEmpty()) {
                    probeByStatus(address);
                } else {
                    probed(address, node == null ? null : node.get());
                }
            });
        }
    }

    /** Looks for the configured servers that are down. A member is expected back, so its probes don't back off. */
    private void probeBypassed() {
        if (isOpen() && !isDenied) {
            endpoints.bypassed().stream().filter(members::leadsToMember).forEach(this::probe);
        }
    }

    /** Uses a connection of its own, so that a client keeps none to a member that it does not need yet. */
    private void probeByStatus(String address) {
        CompletableFuture<ClientResponse> sent = Futures.begin(() -> {
            RaftService service = endpoints.newService(address);
            CompletableFuture<ClientResponse> response = service.submit(new ClientRequest.Status());
            loop.when(response, (any, failure) -> Endpoints.close(service));
            return response;
        });
        whileOpen(sent, response -> probed(address, memberIn(response)));
    }

    /** The node of this cluster whose status this is; null if it is none. */
    private NodeId memberIn(ClientResponse response) {
        return response instanceof ClientResponse.Status there && members.isOfThisCluster(there.status())
                ? there.status().id()
                : null;
    }

    private void probed(String address, NodeId node) {
        probing.remove(address);
        List<String> replaced = members.usable();
        if (members.probed(address, node)) {
            endpoints.reached(address);
        }
        publish(List.of());
        if (standby != null) {
            // A configured address may be another name of a learned one, and its node needs no second standby.
            replaced.removeAll(members.usable());
            replaced.remove(source);
            endpoints.leader().ifPresent(replaced::remove);
            disconnectIf(replaced::contains);
        }
        updateStandby();
    }

    /** @param handler gets null if the future fails */
    private <T> void whileOpen(CompletableFuture<T> future, Consumer<T> handler) {
        loop.when(future, (value, failure) -> {
            if (isOpen()) {
                handler.accept(value);
            }
        });
    }
}
