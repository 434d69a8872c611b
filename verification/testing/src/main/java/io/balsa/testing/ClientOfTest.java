package io.balsa.testing;

import io.balsa.lock.DistributedLock;
import io.balsa.lock.LockOptions;
import io.balsa.lock.NativeLock;
import io.balsa.statemachine.session.Session;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The session of a test, and its locks. JUnit closes it at the end of the test. Versions before 5.13 look for {@code CloseableResource},
 * later ones for {@code AutoCloseable}.
 */
@SuppressWarnings("deprecation")
record ClientOfTest(Session session, DistributedLock locks)
        implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    static ClientOfTest open(TestCluster cluster) {
        Session session = cluster.openSession();
        return new ClientOfTest(session, NativeLock.on(session, LockOptions.renewing()));
    }

    @Override
    public void close() {
        locks.close();
        session.close();
    }
}
