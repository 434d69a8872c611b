package io.balsa.testing;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.statemachine.session.Session;

/**
 * One process of an application, as the cluster sees it: with its own connections, session, locks and clock. {@link TestCluster#client} makes it.
 * The cluster pauses, cuts off and kills it. Thread-safe.
 */
public final class TestClient {
    private final String name;
    private final TestMachine machine;
    private final Session session;
    private final DistributedLock locks;

    TestClient(String name, TestMachine machine, Session session) {
        this.name = name;
        this.machine = machine;
        this.session = session;
        this.locks = NativeLock.on(session, LockOptions.renewing());
    }

    /** The name under which the cluster and the {@linkplain TestCluster#story story} know it. */
    public String name() {
        return name;
    }

    /** Its session, with services, keys and counters. Elections and other libraries work over it, too. The cluster closes it. */
    public Session session() {
        return session;
    }

    /** Its locks. They are renewed until they are released, as long as the client lives. */
    public DistributedLock locks() {
        return locks;
    }

    TestMachine machine() {
        return machine;
    }

    void close() {
        locks.close();
        session.close();
    }

    @Override
    public String toString() {
        return name;
    }
}
