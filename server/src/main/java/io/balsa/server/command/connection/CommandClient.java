package io.balsa.server.command.connection;

import io.balsa.cap.internal.client.DefaultLevelService;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.network.client.ClientCluster;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.RaftConnection;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.client.SeveralClustersException;
import io.balsa.raft.internal.network.connection.NetworkThreads;
import io.balsa.raft.internal.network.connection.Tls;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.time.Duration;
import java.util.List;

/** Sends the few requests of a command, which needs no session. */
final class CommandClient implements AutoCloseable {
    /** So that another node is asked in time. */
    private static final Duration LONGEST_ATTEMPT = Duration.ofSeconds(2);

    private final NetworkThreads threads;
    private final RaftClient client;
    private final StateClient state;
    private volatile boolean isDegraded;

    /**
     * @param nodesChooseLevel whether linearizable reads are at the level that the nodes choose by their section {@code cap}. Without one, they
     *     are linearizable
     */
    CommandClient(List<HostAndPort> addresses, SessionOptions options, boolean nodesChooseLevel) {
        Duration timeout = options.requestTimeout();
        Duration half = timeout.dividedBy(2).plusMillis(1);
        ServiceConnectionLimits limits = ServiceConnectionLimits.DEFAULT.withRequestTimeoutMillis(timeout.toMillis());
        Tls tls = Tls.open(options.tls());
        threads = NetworkThreads.create("command", 1);
        ClientCluster cluster = ClientCluster.of(options.clusterId(), addresses, limits, tls, threads);
        client = new RaftClientBuilder()
                .connector(address -> {
                    RaftConnection connection = new NettyRaftService(
                            HostAndPort.parse(address), cluster, limits, tls, options.credentials(), threads);
                    return nodesChooseLevel ? new DefaultLevelService(connection, () -> isDegraded = true) : connection;
                })
                .addresses(addresses.stream().map(HostAndPort::toString).toList())
                .executor(Runnable::run)
                .attemptTimeout(half.compareTo(LONGEST_ATTEMPT) < 0 ? half : LONGEST_ATTEMPT)
                .build();
        state = StateClient.over(client, options);
        try {
            cluster.awaitLeader().ifPresent(leader -> client.tryFirstAsLeader(leader.toString()));
        } catch (SeveralClustersException conflict) {
            close();
            throw conflict;
        }
    }

    StateClient state() {
        return state;
    }

    /** Whether a degraded node has answered, so that the newest writes may be missing. */
    boolean isDegraded() {
        return isDegraded;
    }

    @Override
    public void close() {
        state.close();
        client.close();
        threads.close();
    }
}
