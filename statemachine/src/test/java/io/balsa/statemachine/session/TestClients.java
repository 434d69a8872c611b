package io.balsa.statemachine.session;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.network.client.NettyRaftService;
import io.balsa.raft.internal.network.client.ServiceConnectionLimits;
import io.balsa.raft.internal.network.server.NettyServiceServer;
import io.balsa.raft.internal.network.server.ServiceLimits;
import io.balsa.raft.internal.peers.HostAndPort;
import io.balsa.raft.internal.peers.NodeIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Connects clients to one cluster, which serves all tests of a class. Closes the clients after each test. */
final class TestClients implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    static final Duration LONG = Duration.ofSeconds(30);

    private final Supplier<TestCluster> starter;
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private TestCluster cluster;

    /** @param nodes the number of nodes, whose data is in memory */
    TestClients(int nodes) {
        this(() -> TestCluster.inMemory(nodes));
    }

    TestClients(Supplier<TestCluster> starter) {
        this.starter = starter;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        cluster = starter.get();
        cluster.awaitLeader();
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        cluster.close();
    }

    TestCluster cluster() {
        return cluster;
    }

    String addresses() {
        return cluster.clientAddresses();
    }

    /** Closes a client after this test, before those that were opened earlier. */
    <T extends AutoCloseable> T closing(T client) {
        open.push(client);
        return client;
    }

    Session connect() {
        return connect(SessionOptions.defaults());
    }

    Session connect(SessionOptions options) {
        return closing(Session.connect(addresses(), options));
    }

    /** Opens a session of a client that reaches the cluster in another way. */
    Session over(RaftClient client, SessionOptions options) {
        return closing(Session.over(client, options));
    }

    StateClient withoutSession(RaftClient client, SessionOptions options) {
        return closing(StateClient.over(client, options));
    }

    StateClient withoutSession() {
        return withoutSession(SessionOptions.defaults());
    }

    StateClient withoutSession(SessionOptions options) {
        return closing(StateClient.connect(addresses(), options));
    }

    /** A connection to the cluster. */
    RaftService connection() {
        return closing(new NettyRaftService(HostAndPort.parse(addresses()), "test", ServiceConnectionLimits.DEFAULT));
    }

    /** A connection whose faults the test controls. */
    FaultyService faultyConnection() {
        return new FaultyService(connection());
    }

    /** A connection to a leader with a member that does not know a format of commands yet, as during a rolling upgrade. */
    RaftService connectionBefore(int format) {
        RaftService leader = connection();
        return request ->
                request instanceof ClientRequest.Propose propose && FormatVersions.of(propose.command()) >= format
                        ? CompletableFuture.completedFuture(new ClientResponse.Invalid("which node n3 may not know"))
                        : leader.submit(request);
    }

    /** A port for clients whose requests pass through a service of the test. */
    NettyServiceServer port(RaftService door, int number) {
        return closing(new NettyServiceServer(
                NodeIdentity.ofThisRun("test", NodeId.of("n1"), NodeIdentity.randomId(), ""),
                new HostAndPort("127.0.0.1", number),
                door,
                ServiceLimits.DEFAULT));
    }

    /** A client that reaches the cluster through another service. */
    RaftClient through(RaftService server) {
        return closing(new RaftClientBuilder()
                .service(addresses(), server)
                .executor(Runnable::run)
                .build());
    }

    static void awaitThat(Callable<Boolean> condition) {
        Awaitility.await().atMost(LONG).until(condition);
    }

    static <T> T done(CompletableFuture<T> future) throws Exception {
        return future.get(LONG.toSeconds(), TimeUnit.SECONDS);
    }
}
