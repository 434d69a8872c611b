package io.balsa.raft.internal.network.server;

import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * The one connection over which a follower forwards the keep-alives, renewals and releases of all its clients. So a
 * change of leader costs them one handshake together. Each request has passed its own client's checks before, and
 * carries its user. Thread-safe.
 */
final class SharedUpkeep {
    /** A client may always have so many requests on the connection, whatever the others do. */
    static final int GUARANTEED_PER_CLIENT = 2;

    /**
     * It may have more while the connection has fewer than these. The leader limits the requests of a connection, and
     * one client's burst must not cost the others their keep-alives.
     */
    static final int MAX_FOR_BURSTS = 4_096;

    private final Function<HostAndPort, RaftConnection> opener;

    /** By leader. A connection closes when its last client leaves. Guarded by this. */
    private final Map<HostAndPort, Shared> connections = new HashMap<>();

    private static final class Shared {
        private final RaftConnection connection;
        private final AtomicInteger inFlight = new AtomicInteger();

        /** Guarded by the enclosing object. */
        private int clients;

        Shared(RaftConnection connection) {
            this.connection = connection;
        }
    }

    /** @param opener must not block */
    SharedUpkeep(Function<HostAndPort, RaftConnection> opener) {
        this.opener = opener;
    }

    /** Adds a client, which must {@linkplain Share#leave leave}. */
    synchronized Share join(HostAndPort leader) {
        Shared shared = connections.computeIfAbsent(leader, address -> new Shared(opener.apply(address)));
        shared.clients++;
        return new Share(leader, shared);
    }

    /** One client's use of the connection. */
    final class Share {
        private final HostAndPort leader;
        private final Shared shared;
        private final AtomicInteger inFlight = new AtomicInteger();

        private Share(HostAndPort leader, Shared shared) {
            this.leader = leader;
            this.shared = shared;
        }

        /** Sends a request; empty if it is no small upkeep, or if the client has used up its share. */
        Optional<CompletableFuture<ClientResponse>> trySubmit(ClientRequest request) {
            boolean isUpkeep = request instanceof ClientRequest.Propose command
                    && command.isUpkeep()
                    && command.command().length <= IncomingFrame.SMALL_BYTES;
            if (!isUpkeep || (inFlight.get() >= GUARANTEED_PER_CLIENT && shared.inFlight.get() >= MAX_FOR_BURSTS)) {
                return Optional.empty();
            }
            inFlight.incrementAndGet();
            shared.inFlight.incrementAndGet();
            return Optional.of(shared.connection.submit(request).whenComplete((_, _) -> {
                inFlight.decrementAndGet();
                shared.inFlight.decrementAndGet();
            }));
        }

        /** Called once. */
        void leave() {
            synchronized (SharedUpkeep.this) {
                if (--shared.clients > 0) {
                    return;
                }
                connections.remove(leader);
            }
            shared.connection.close();
        }
    }
}
