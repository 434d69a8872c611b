package io.balsa.server.direct;

import io.balsa.raft.adapter.HostAndPort;
import io.balsa.raft.proto.ClientResponseFrame;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Finds the node that answers a read. Only {@link #close} may be called by another thread. */
final class DirectCluster implements AutoCloseable {
    private final int patienceMillis;
    // Guarded by this.
    private final List<DirectConnection> connections = new ArrayList<>();
    private boolean isClosed;
    // Null until a node has answered.
    private String clusterId;
    private DirectConnection asked;

    /** @param patienceMillis how long a node may take to accept a connection, and for each answer */
    DirectCluster(int patienceMillis) {
        this.patienceMillis = patienceMillis;
    }

    /**
     * Greets all addresses. Any node that answers gets the requests, so that reads which need no leader do not all go to one.
     *
     * @throws IOException if none answers, if one refuses, or if they belong to two clusters. Only the usual client chooses between those
     */
    void greet(List<HostAndPort> addresses) throws IOException {
        List<DirectConnection> answering = new ArrayList<>();
        for (HostAndPort address : addresses) {
            try {
                answering.add(connect(address));
            } catch (ConnectException | NoRouteToHostException | UnknownHostException | SocketTimeoutException down) {
                // The others are enough.
            }
        }
        if (answering.isEmpty()) {
            throw new IOException("no node has answered");
        }
        asked = answering.get(ThreadLocalRandom.current().nextInt(answering.size()));
    }

    /** Like {@link DirectConnection#ask}, and follows one hint to the leader. */
    Fields ask(int field, FieldWriter request) throws IOException {
        Fields response = asked.ask(field, request);
        if (!response.has(ClientResponseFrame.NOT_LEADER_FIELD_NUMBER)) {
            return response;
        }
        String leader = response.message(ClientResponseFrame.NOT_LEADER_FIELD_NUMBER)
                .message(ClientResponseFrame.NotLeader.LEADER_FIELD_NUMBER)
                .text(ClientResponseFrame.LeaderHint.CLIENT_ADDRESS_FIELD_NUMBER);
        try {
            asked = connect(HostAndPort.parse(leader));
        } catch (IllegalArgumentException noAddress) {
            throw new IOException("a leader without an address", noAddress);
        }
        return asked.ask(field, request);
    }

    private DirectConnection connect(HostAndPort address) throws IOException {
        DirectConnection connection = newConnection();
        String there = connection.open(address, patienceMillis);
        if (clusterId != null && !clusterId.equals(there)) {
            throw new IOException("nodes of two clusters");
        }
        clusterId = there;
        return connection;
    }

    private synchronized DirectConnection newConnection() throws IOException {
        if (isClosed) {
            throw new IOException("the client was closed");
        }
        DirectConnection connection = new DirectConnection();
        connections.add(connection);
        return connection;
    }

    /** Also ends a request that is under way. */
    @Override
    public synchronized void close() {
        isClosed = true;
        for (DirectConnection connection : connections) {
            connection.close();
        }
    }
}
