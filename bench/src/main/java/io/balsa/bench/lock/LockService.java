package io.balsa.bench.lock;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.statemachine.session.Session;
import java.io.IOException;

/** Servers that keep locks, each a process of its own on this machine, reached over TCP. Not thread-safe. */
public interface LockService extends AutoCloseable {

    /** Where clients of the service connect to, as its own client libraries take it. */
    String address();

    /**
     * Opens a client with connections of its own. The caller closes it before the service.
     *
     * @param outstanding how many of its requests are to be under way at once at most
     */
    DistributedLock open(int outstanding, LockOptions options) throws IOException;

    /** Opens a session at Balsa's nodes, which is closed with them. */
    default Session session() throws IOException {
        throw new UnsupportedOperationException("only Balsa has sessions");
    }

    /** Ends the servers. */
    @Override
    void close() throws IOException;
}
