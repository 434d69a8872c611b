package io.balsa.bench.lock;

import io.balsa.bench.replication.MemberRole;
import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.StateClient;
import java.io.Closeable;
import java.io.IOException;

/** Servers that keep locks, each a process of its own on this machine, reached over TCP. Not thread-safe. */
public interface LockService extends Closeable {

    /** Where clients of the service connect to, as its own client libraries take it. */
    String address();

    /**
     * Opens a client with connections of its own. The caller closes it before the service.
     *
     * @param outstanding how many of its requests are to be under way at once at most
     */
    DistributedLock open(int outstanding, LockOptions options) throws IOException;

    /** The processes of a service whose failover can be measured. */
    default ServerProcesses processes() {
        throw noFailover();
    }

    /** Asks one of the {@link #processes}. */
    default MemberRole roleOf(int server) {
        throw noFailover();
    }

    /** Opens a client that does not depend on the server that leads now. */
    default DistributedLock openForFailover(int leader) throws IOException {
        throw noFailover();
    }

    private static UnsupportedOperationException noFailover() {
        return new UnsupportedOperationException("a failover needs the servers of Balsa, ZooKeeper or Consul");
    }

    /** Opens a session at Balsa's nodes, which is closed with them. */
    default Session session() throws IOException {
        throw new UnsupportedOperationException("only Balsa has sessions");
    }

    /** Closes the sessions, and leaves the servers running. */
    default void closeSessions() {}

    /** Opens a client of Balsa's nodes, which the caller closes. One that writes is on the leader of embedded nodes. */
    default StateClient client(SessionOptions options, boolean writes) {
        return StateClient.connect(address(), options);
    }
}
