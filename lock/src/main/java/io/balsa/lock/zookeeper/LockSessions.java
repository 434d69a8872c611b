package io.balsa.lock.zookeeper;

import io.balsa.backends.internal.zookeeper.Ensemble;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.port.SystemClock;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.CuratorEventType;
import org.apache.curator.framework.api.CuratorListener;
import org.apache.curator.framework.listen.Listenable;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateListener;
import org.apache.zookeeper.ZooKeeper;

/** The sessions of a Curator client. Curator opens a new session when one has expired. Thread-safe. */
final class LockSessions implements AutoCloseable {
    private static final Log LOG = Log.of(LockSessions.class);

    private final CuratorFramework client;
    private final ZooKeeperLockOptions options;
    private final Ensemble ensemble;
    private final Timer timer;
    private final LockPaths paths;
    private final ConnectionStateListener listener = (same, state) -> stateChanged(state);
    private final CuratorListener closing = (same, event) -> closing(event);
    private ZooKeeper handle;
    private LockSession session;

    LockSessions(
            CuratorFramework client, ZooKeeperLockOptions options, Ensemble ensemble, Timer timer, LockPaths paths) {
        this.client = client;
        this.options = options;
        this.ensemble = ensemble;
        this.timer = timer;
        this.paths = paths;
        client.getConnectionStateListenable().addListener(listener);
        follow(events -> events.addListener(closing));
    }

    /**
     * Adds or removes a listener. A view of a client with another namespace has no listeners, so its close is noticed at the next
     * confirmation.
     */
    private void follow(Consumer<Listenable<CuratorListener>> action) {
        try {
            action.accept(client.getCuratorListenable());
        } catch (UnsupportedOperationException e) {
            LOG.debug("this view of a client of Curator does not tell when it is closed: {}", e.getMessage());
        }
    }

    /** The session of a handle, which the ensemble has given. */
    LockSession of(ZooKeeper present) {
        LockSession before;
        LockSession current;
        synchronized (this) {
            before = session;
            if (session == null || handle != present || session.isOver()) {
                handle = present;
                session = open(present);
            }
            current = session;
        }
        if (before != null && before != current) {
            before.end("a new session has replaced it");
        }
        return current;
    }

    private LockSession open(ZooKeeper present) {
        LockSession[] opened = new LockSession[1];
        SessionRequests requests =
                new HandleRequests(present, options.acl(), ensemble::isOpen, () -> opened[0].end("it expired"));
        opened[0] = new LockSession(requests, SystemClock.INSTANCE, timer, paths);
        return opened[0];
    }

    private void stateChanged(ConnectionState state) {
        LockSession lost = latest();
        // Curator may report the loss late, when there is already a new session. That one must not end.
        if (state == ConnectionState.LOST && lost != null && !lost.requests().isAlive()) {
            lost.end("it expired");
        }
    }

    /**
     * Called before the client closes its session, so that all leases end before the servers grant their locks to other
     * processes.
     */
    private void closing(CuratorEvent event) {
        LockSession last = latest();
        if (event.getType() == CuratorEventType.CLOSING && last != null) {
            last.end("its client is being closed");
        }
    }

    private synchronized LockSession latest() {
        return session;
    }

    @Override
    public void close() {
        client.getConnectionStateListenable().removeListener(listener);
        follow(events -> events.removeListener(closing));
    }
}
