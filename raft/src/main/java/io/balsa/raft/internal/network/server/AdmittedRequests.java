package io.balsa.raft.internal.network.server;

import static io.balsa.raft.internal.base.heap.PrimitiveTables.salted;

import io.balsa.raft.internal.base.heap.PrimitiveTables;
import io.balsa.raft.internal.network.server.TieredShare.Tier;
import io.balsa.raft.internal.network.wire.RequestKind;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.agrona.collections.Long2ObjectHashMap;

/** Admits the requests of one {@link ClientConnection} within its limits, and holds them until their last response. Used on the event loop. */
final class AdmittedRequests {
    /** So many small keep-alives and releases of each client are admitted whatever the other clients hold. */
    private static final int GUARANTEED_REQUESTS = 2;

    /** The tables hold so many requests without growing. */
    private static final int INITIAL_REQUESTS = (int) (PrimitiveTables.CAPACITY * PrimitiveTables.LOAD_FACTOR);

    /** The charge of a request also covers its slots in tables that have grown for so many times as many. */
    private static final int MAX_OVERSIZE = 4;

    /** The tables shrink only after so many checks, so that a client with frequent bursts need not grow them again. */
    static final int QUIET_CHECKS = 4;

    private final ClientCapacity capacity;
    private final int maxPerKind;
    private final Long2ObjectHashMap<ClientRequest> requests =
            new Long2ObjectHashMap<>(PrimitiveTables.CAPACITY, PrimitiveTables.LOAD_FACTOR);

    /** The number of requests per {@link RequestKind}. */
    private final int[] counts = new int[RequestKind.values().length];

    /** On a shared connection, the group of each request that is no command, since a read may run again later. */
    private final Long2ObjectHashMap<RaftService> groups =
            new Long2ObjectHashMap<>(PrimitiveTables.CAPACITY, PrimitiveTables.LOAD_FACTOR);

    /** The highest number of requests since the tables have shrunk. */
    private int grownTo;

    /** The number of checks since the tables were last needed at their size. */
    private int quietChecks;

    AdmittedRequests(ClientCapacity capacity, int maxPerKind) {
        this.capacity = capacity;
        this.maxPerKind = maxPerKind;
    }

    /**
     * Adds a request, and charges its {@link ClientCapacity#requestBytes}, which the caller releases with the response.
     *
     * @param gathered null if the frame has arrived in one read; otherwise it may have the charge already
     * @return the rejection, if the request exceeds a limit
     */
    Optional<ClientResponse.Busy> admit(long id, ClientRequest request, int size, IncomingFrame gathered) {
        RequestKind kind = RequestKind.of(request);
        if (counts[kind.place()] >= maxPerKind) {
            return Optional.of(new ClientResponse.Busy("this connection has " + maxPerKind
                    + " requests in flight, which is its limit; a retry can succeed"));
        }
        if ((gathered == null || gathered.takeCharge() == 0) && !tryCharge(request, kind, size)) {
            return Optional.of(capacity.requests().exhausted());
        }
        requests.put(salted(id), request);
        counts[kind.place()]++;
        grownTo = Math.max(grownTo, requests.size());
        if (!isOversized()) {
            quietChecks = 0;
        }
        return Optional.empty();
    }

    private boolean tryCharge(ClientRequest request, RequestKind kind, int size) {
        TieredShare share = capacity.requests();
        long bytes = capacity.requestBytes(size);
        if (size > TieredShare.LARGE_BYTES) {
            return share.tryCharge(Tier.LARGE, bytes);
        }
        if (!RequestKind.isReserved(request)) {
            return share.tryCharge(Tier.SMALL, bytes);
        }
        if (size <= IncomingFrame.SMALL_BYTES && counts[kind.place()] < GUARANTEED_REQUESTS) {
            share.charge(bytes);
            return true;
        }
        return share.tryCharge(Tier.RESERVED, bytes);
    }

    /** Null if no request has this id. */
    ClientRequest get(long id) {
        return requests.get(salted(id));
    }

    void setGroup(long id, RaftService group) {
        groups.put(salted(id), group);
    }

    Optional<RaftService> groupOf(long id) {
        return Optional.ofNullable(groups.get(salted(id)));
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    /** Whether the tables take more heap than the connection and its requests are charged. */
    boolean isOversized() {
        return grownTo > INITIAL_REQUESTS && grownTo >= requests.size() * MAX_OVERSIZE;
    }

    /** Called periodically while the tables are {@linkplain #isOversized oversized}. */
    void shrinkIfQuiet() {
        if (isOversized() && ++quietChecks >= QUIET_CHECKS) {
            requests.compact();
            groups.compact();
            grownTo = requests.size();
            quietChecks = 0;
        }
    }

    /** Visits the requests in the order of their ids. */
    void forEach(BiConsumer<Long, ClientRequest> action) {
        // Salting a key again restores its id.
        requests.keySet().stream().map(PrimitiveTables::salted).sorted().forEach(id -> action.accept(id, get(id)));
    }

    /** Has the service forget the query of a watch. Its last response follows. */
    void endWatch(long id) {
        endWatch(requests.get(salted(id)));
    }

    private static void endWatch(ClientRequest request) {
        if (request instanceof ClientRequest.Read read && read.isWatched()) {
            read.watcher().end();
        }
    }

    /** Removes a request that is here. */
    void remove(long id) {
        ClientRequest request = requests.remove(salted(id));
        if (!groups.isEmpty()) {
            groups.remove(salted(id));
        }
        counts[RequestKind.of(request).place()]--;
        endWatch(request);
    }

    /** The client has disconnected. */
    void clear() {
        List<ClientRequest> unanswered = List.copyOf(requests.values());
        requests.clear();
        unanswered.forEach(AdmittedRequests::endWatch);
    }
}
