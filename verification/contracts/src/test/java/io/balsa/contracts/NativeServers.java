package io.balsa.contracts;

import io.balsa.statemachine.internal.local.TestCluster;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A durable node of Balsa, and sessions over TCP. There is only one node, so that no client can bypass its proxy. Other tests
 * show failures of some of several servers.
 */
public final class NativeServers implements Servers {
    private static final String NODE = "n1";
    private static final Duration SESSION_TTL = Duration.ofSeconds(6);

    private final List<Session> sessions = new ArrayList<>();
    private final TestCluster cluster;

    public NativeServers(Path directory) {
        cluster = TestCluster.durable(1, directory);
        cluster.awaitLeader();
    }

    /** Opens a session, which is closed with the servers. */
    public Session connect(String address) {
        Session session = Session.connect(
                address, SessionOptions.builder().ttl(SESSION_TTL).build());
        sessions.add(session);
        return session;
    }

    @Override
    public List<Integer> ports() {
        String address = cluster.clientAddresses();
        return List.of(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
    }

    @Override
    public void kill() {
        cluster.stop(NODE);
    }

    @Override
    public void start() {
        cluster.start(NODE);
        cluster.awaitLeader();
    }

    @Override
    public void close() {
        sessions.forEach(Session::close);
        cluster.close();
    }
}
