package io.balsa.raft.internal.client.engine;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import io.balsa.raft.port.NodeStatus;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Decides whether a client sends its commands to the leader directly, or asks a follower to forward them.
 *
 * <p>The address in a hint is the leader's own view. From behind a load balancer or a tunnel it may be unreachable, or lead to another cluster
 * with the same names. So the client first asks that address for its status, and uses it only if the process there is the one that the hint
 * names. Otherwise, or if that takes too long, the follower forwards, and the client goes on probing in the background.
 *
 * <p>An ordinary command needs no probe of an address at which the client is logged in already.
 *
 * <p>Commands wait while the route changes, and are then sent in the order of their calls. Owned by the loop.
 */
final class LeaderRoute {
    /** Commands wait this long at most for a probe, or for the forwarded commands before them. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** With the default timeouts, the followers of a stopped leader have elected another one by then. */
    private static final long ELECTION_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);

    private static final Backoff PROBES = Backoff.ofMillis(1_000, 10_000);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final Dispatcher dispatcher;
    private final Endpoints endpoints;
    private final Loop loop;

    /** The calls that wait for the change, by their numbers. */
    private final NavigableMap<Long, Call<?>> waiting = new TreeMap<>();

    /** The change that is in progress; null if there is none. */
    private Change change;

    private boolean isForwarding;

    /** Whether a forwarded request has succeeded since forwarding began. Until then the leader may just have been dead. */
    private boolean hasForwarded;

    private int forwardedInFlight;
    private int probes;
    private long nextProbeNanos;

    /** The last hint that was probed; null before the first. */
    private LeaderHint probed;

    /** The last hint that was followed; null before the first. */
    private LeaderHint latest;

    /** The last hint whose address has led to a follower, as that of a load balancer may; null if none has. */
    private LeaderHint misleading;

    /** The server whose connection closed last; null if none has. */
    private String closed;

    private long closedNanos;

    /** @param isDrain whether it waits for forwarded commands; otherwise it waits for a probe of the address */
    private record Change(String address, boolean isDrain) {}

    LeaderRoute(Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
        this.endpoints = dispatcher.endpoints();
        this.loop = dispatcher.loop();
    }

    /** Forgets the route, and the calls that wait for it. */
    void reset() {
        waiting.clear();
        change = null;
        isForwarding = false;
        hasForwarded = false;
    }

    /** Whether a command must wait for a change of the route. Its attempt then follows that. */
    boolean defers(Call<?> call) {
        if (change != null) {
            waiting.put(call.number, call);
        }
        return change != null;
    }

    /**
     * Follows the hint of a server that can forward. The next attempt of the call comes when the route is decided.
     *
     * @param from the server that sent the hint
     */
    void follow(String from, LeaderHint hint, Call<?> call) {
        if (defers(call)) {
            return;
        }
        latest = hint;
        if (hint.clientAddress().equals(from)) {
            misleading = hint;
        }
        if (!call.isUpkeep() && isLoggedInAt(hint)) {
            // A probe would be late at a busy leader, and forwarding would then cost that a handshake per client.
            // Upkeep is forwarded without one, and must not wait long at a connection that has died unnoticed.
            if (isForwarding) {
                endpoints.perhapsLeader(from);
            } else {
                endpoints.leader(hint.clientAddress());
            }
            call.attempt(hint.clientAddress());
            return;
        }
        if (isForwarding || wasJustProbed(hint)) {
            // To probe it again would only delay the call again.
            isForwarding |= endpoints.leader().isEmpty();
            endpoints.perhapsLeader(from);
            call.attemptLeader();
            return;
        }
        waiting.put(call.number, call);
        probed = hint;
        probes = 0;
        nextProbeNanos = dispatcher.nanoTime() + PROBES.delayNanos(probes);
        Change probe = new Change(hint.clientAddress(), false);
        change = probe;
        Runnable cancel = loop.schedule(MAX_WAIT_NANOS, () -> decide(probe, from, true));
        probe(hint.clientAddress(), hint, isLeader -> {
            cancel.run();
            boolean isLate = !decide(probe, isLeader ? hint.clientAddress() : from, !isLeader);
            if (isLate && isLeader) {
                goDirect(hint.clientAddress());
            }
        });
    }

    private boolean wasJustProbed(LeaderHint hint) {
        return hint.equals(probed) && dispatcher.nanoTime() - nextProbeNanos < 0;
    }

    private boolean isLoggedInAt(LeaderHint hint) {
        return !hint.equals(misleading) && endpoints.hasStandbyAt(hint.clientAddress());
    }

    /** Finds out whether the leader of a hint responds at an address. */
    private void probe(String address, LeaderHint hint, Consumer<Boolean> isLeader) {
        if (endpoints.mayConnectTo(address)) {
            endpoints.distrust(address);
            loop.when(
                    dispatcher.status(address, PROBE_TIMEOUT),
                    (there, failure) -> isLeader.accept(failure == null && isLeader(there, hint)));
        } else {
            isLeader.accept(false);
        }
    }

    /** Whether a status is that of the leader whom a hint names. An older server does not say which process it is. */
    static boolean isLeader(NodeStatus status, LeaderHint hint) {
        long bootId = status.leader().map(LeaderHint::bootId).orElse(0L);
        return status.role() == Role.LEADER
                && status.id().equals(hint.id())
                && (bootId == hint.bootId() || bootId == 0 || !hint.canForward());
    }

    /** Whether a request is to be forwarded: if that is the route, and if only the leader can serve it. */
    boolean forwards(Call<?> call, ClientRequest request) {
        return isForwarding
                && request.isChange()
                && ClientRequest.Forward.allows(request)
                && (call.isUpkeep() || !(isLoggedInAt(latest) || hasJustClosed(latest)));
    }

    /** Notes that the client's connection to a server has closed, while others are open. */
    void noteClosed(String address) {
        closed = address;
        closedNanos = dispatcher.nanoTime();
    }

    /**
     * Whether the connection to this leader has just closed, and a probe has not found it. An ordinary command then
     * waits for the election, after which a follower would make a handshake to forward it.
     */
    boolean hasProbablyStopped(LeaderHint hint) {
        return hasJustClosed(hint) && change == null && (isForwarding || wasJustProbed(hint)) && !isLoggedInAt(hint);
    }

    private boolean hasJustClosed(LeaderHint hint) {
        return hint.clientAddress().equals(closed) && dispatcher.nanoTime() - closedNanos < ELECTION_NANOS;
    }

    /** Asks a server to forward a request. {@link #responded} must follow. */
    CompletableFuture<ClientResponse> forward(String address, RaftService server, ClientRequest request) {
        if (dispatcher.nanoTime() - nextProbeNanos >= 0) {
            nextProbeNanos = dispatcher.nanoTime() + PROBES.delayNanos(++probes);
            loop.when(dispatcher.status(address, PROBE_TIMEOUT), (there, failure) -> {
                if (failure == null) {
                    there.leader().ifPresent(hint -> probeAll(address, hint));
                }
            });
        }
        CompletableFuture<ClientResponse> response = server.submit(new ClientRequest.Forward(request));
        forwardedInFlight++;
        return response;
    }

    /** The client may know the leader by another address than the leader itself does, such as that of a tunnel. */
    private void probeAll(String forwarder, LeaderHint hint) {
        Set<String> addresses = new LinkedHashSet<>(List.of(hint.clientAddress()));
        addresses.addAll(endpoints.others(forwarder));
        for (String address : addresses) {
            probe(address, hint, isLeader -> {
                if (isLeader) {
                    goDirect(address);
                }
            });
        }
    }

    /** Takes the response to a forwarded request, before its call does. */
    void responded(ClientResponse response) {
        boolean isServed = !(response instanceof ClientResponse.NotLeader
                || response instanceof ClientResponse.Unavailable
                || response instanceof ClientResponse.Unknown);
        forwardedInFlight--;
        hasForwarded |= isServed && isForwarding;
        // In an ordinary failover the client then finds the next leader directly.
        isForwarding &= hasForwarded;
        Change drain = change;
        if (forwardedInFlight == 0 && drain != null && drain.isDrain()) {
            // Later, since the call of this response may still take its server for the leader.
            loop.execute(() -> decide(drain, drain.address(), false));
        }
    }

    /** Changes to the direct route when the forwarded commands have their responses, so that no later command overtakes them. */
    private void goDirect(String leader) {
        if (!isForwarding || change != null) {
            return;
        }
        Change drain = new Change(leader, true);
        change = drain;
        if (forwardedInFlight == 0) {
            decide(drain, leader, false);
        } else {
            loop.schedule(MAX_WAIT_NANOS, () -> decide(drain, null, true));
        }
    }

    /**
     * Ends a change, and sends the calls that have waited. Returns false if it has ended before.
     *
     * @param address the server to use from now on; null for the same one
     */
    // Two changes may be equal.
    @SuppressWarnings("ReferenceEquality")
    private boolean decide(Change which, String address, boolean forwards) {
        if (change != which) {
            return false;
        }
        change = null;
        isForwarding = forwards;
        hasForwarded &= forwards;
        Optional.ofNullable(address).ifPresent(endpoints::leader);
        while (change == null && !waiting.isEmpty()) {
            waiting.pollFirstEntry().getValue().attemptLeader();
        }
        return true;
    }
}
