package io.balsa.raft.internal.network.peer;

import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.PendingRequest;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.network.server.GroupClients;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.LinkStatus;
import io.balsa.raft.port.ClientResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Carries the requests that the groups of a host send to their leaders, over one connection per other host. Thread-safe. */
public final class GroupLinks implements AutoCloseable {
    /** No client reports the removal of hosts whose groups it has closed. */
    private static final int MAX_HOSTS = 32;

    private final BiFunction<HostAndPort, String, NettyRaftService> connector;
    private final Map<String, NettyRaftService> shared = new HashMap<>();
    private volatile Function<String, BooleanSupplier> sharesConnections = address -> () -> false;
    private volatile List<String> serving = List.of();
    private volatile List<String> learned = List.of();
    private boolean isClosed;

    /** @param connector creates a connection to a group at an address */
    public GroupLinks(BiFunction<HostAndPort, String, NettyRaftService> connector) {
        this.connector = connector;
    }

    /** Shares connections to those peers that accept it. Without this call, and to earlier versions, each group has its own. */
    public void shareWith(NettyGroupTransports peers) {
        sharesConnections = peers::sharesConnections;
    }

    /** Shares all connections, for a client: every version that serves clients of groups accepts that. */
    public void shareAll() {
        sharesConnections = address -> () -> true;
    }

    /** A link to one group of a host. Closing it leaves the shared connection open. */
    public RaftConnection to(String address, String group) {
        return new Link(address, group);
    }

    /** The hosts that have served any group, newest first. Each of them redirects the clients of the other groups. */
    public List<String> hostsThatServed() {
        return serving;
    }

    /** The hosts that the clients of any group have learned, newest first. */
    public List<String> learnedHosts() {
        return learned;
    }

    /** Changes {@link #learnedHosts}. A host that is removed for one group returns with the next update of another. */
    public synchronized void updateHosts(List<String> added, List<String> removed) {
        learned = updated(learned, added, removed);
        serving = updated(serving, List.of(), removed);
    }

    private synchronized void served(String address) {
        serving = updated(serving, List.of(address), List.of());
    }

    private static List<String> updated(List<String> hosts, List<String> added, List<String> removed) {
        return Stream.concat(added.stream(), hosts.stream().filter(host -> !removed.contains(host)))
                .distinct()
                .limit(MAX_HOSTS)
                .toList();
    }

    private synchronized NettyRaftService sharedTo(String address) {
        NettyRaftService service = shared.computeIfAbsent(
                address, host -> connector.apply(HostAndPort.parse(host), GroupClients.ALL_GROUPS));
        if (isClosed) {
            service.close();
        }
        return service;
    }

    @Override
    public void close() {
        List<NettyRaftService> all;
        synchronized (this) {
            isClosed = true;
            all = List.copyOf(shared.values());
        }
        all.forEach(NettyRaftService::close);
    }

    /** Chooses per request, since the other host may be upgraded at any time. Neither service connects before its first request. */
    private final class Link implements RaftConnection {
        private final String address;
        private final String group;
        private final BooleanSupplier isShared;
        private final NettyRaftService common;
        private final NettyRaftService own;
        private volatile boolean hasServed;

        Link(String address, String group) {
            this.address = address;
            this.group = group;
            this.isShared = sharesConnections.apply(address);
            this.common = sharedTo(address);
            this.own = connector.apply(HostAndPort.parse(address), group);
        }

        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            CompletableFuture<ClientResponse> response =
                    isShared.getAsBoolean() ? common.submitTo(group, request) : own.submit(request);
            if (!hasServed) {
                CompletableFuture<?> unused = response.thenAccept(this::note);
            }
            return response;
        }

        /** A status does not count, since clients also probe addresses that may belong to another cluster. */
        private void note(ClientResponse response) {
            if (!hasServed
                    && (response instanceof ClientResponse.Applied || response instanceof ClientResponse.Answer)) {
                hasServed = true;
                served(address);
            }
        }

        @Override
        public void takeBack(CompletableFuture<ClientResponse> request) {
            if (request instanceof PendingRequest pending) {
                (pending.group().isEmpty() ? own : common).takeBack(request);
            }
        }

        @Override
        public LinkStatus linkStatus() {
            return (isShared.getAsBoolean() ? common : own).linkStatus();
        }

        @Override
        public void close() {
            own.close();
        }
    }
}
