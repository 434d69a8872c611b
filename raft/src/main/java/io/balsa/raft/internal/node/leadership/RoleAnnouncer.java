package io.balsa.raft.internal.node.leadership;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.core.Ready;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/** Tells a listener of role changes, in order, and logs new leaders. It runs on the application's executor, so a slow listener delays no node. */
public final class RoleAnnouncer {
    private static final int MAX_WAITING = 64;

    private final Log logger = Log.ofReplica(RoleAnnouncer.class);
    private final NodeId self;
    private final RoleListener listener;
    private final Executor executor;
    private final Deque<Ready.RoleChange> waiting = new ArrayDeque<>();
    private boolean announcing;
    private Optional<NodeId> loggedLeader = Optional.empty();
    private long loggedTerm;
    private final AtomicLong leaderChanges = new AtomicLong();

    public RoleAnnouncer(NodeId self, RoleListener listener, Executor executor) {
        this.self = self;
        this.listener = listener;
        this.executor = executor;
    }

    /** How many elections of a leader this server has heard of. */
    public long leaderChanges() {
        return leaderChanges.get();
    }

    /** Adds a change. Never blocks. */
    public void announce(Ready.RoleChange change) {
        synchronized (this) {
            if (waiting.size() == MAX_WAITING) {
                waiting.removeFirst();
            }
            waiting.addLast(change);
            if (announcing) {
                return;
            }
            announcing = true;
        }
        try {
            executor.execute(this::announceAll);
        } catch (RejectedExecutionException rejected) {
            // The next change tries again, and announces this one too.
            endAnnouncing();
            logger.warn(
                    "node {}: the executor takes no task, so its listener hears of {} later or never", self, change);
        }
    }

    /** Logs each leader once a term. A server that does not vote may lose its leader and find the same one again. */
    private void logLeader(Ready.RoleChange change) {
        boolean isNew = change.term() != loggedTerm || !change.leader().equals(loggedLeader);
        if (change.leader().isPresent() && isNew) {
            loggedLeader = change.leader();
            loggedTerm = change.term();
            leaderChanges.incrementAndGet();
            logger.info("node {}: {} leads term {}", self, change.leader().get(), change.term());
        }
    }

    private void announceAll() {
        boolean isThrough = false;
        try {
            for (Ready.RoleChange change = next(); change != null; change = next()) {
                logLeader(change);
                tell(change);
            }
            isThrough = true;
        } finally {
            if (!isThrough) {
                // Logging has failed too. Later changes must be announced nevertheless.
                endAnnouncing();
            }
        }
    }

    /** @return null if none waits; the next change then begins a new task */
    private synchronized Ready.RoleChange next() {
        announcing = !waiting.isEmpty();
        return waiting.pollFirst();
    }

    private synchronized void endAnnouncing() {
        announcing = false;
    }

    private void tell(Ready.RoleChange change) {
        try {
            listener.onRoleChange(change);
        } catch (Throwable failure) {
            // An Error, such as a failed assertion, must not end the announcements either.
            logger.warn("node {}: a role listener failed on {}", self, change, failure);
        }
    }
}
