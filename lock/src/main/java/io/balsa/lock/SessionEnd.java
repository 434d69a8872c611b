package io.balsa.lock;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.SessionWork;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.statemachine.session.LockId;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.Session;
import io.balsa.statemachine.session.SessionListener;
import io.balsa.statemachine.session.SessionState;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Reports the end of a session to all its leases, through one listener at the session. A listener for each lease would cost too
 * much, because a session reports its present state to each new listener on another thread. When a session is lost and replaced,
 * only the leases of the lost session are called. Through the same listener, a session that is being closed first
 * stops the work under these leases. Thread-safe.
 */
final class SessionEnd implements SessionListener, SessionWork, Urgent, AutoCloseable {
    private static final Log LOG = Log.of(SessionEnd.class);

    private final Session session;
    private final Registration registration;
    private final Set<Told> told = ConcurrentHashMap.newKeySet();
    private final Map<Kind, Supplier<CompletableFuture<?>>> stops = new ConcurrentHashMap<>();
    private final Map<Kind, BooleanSupplier> callerChecks = new ConcurrentHashMap<>();

    /**
     * The listener of one lease, called at most once: by the session, or by the thread that adds it after the session has ended.
     */
    private final class Told implements Registration {
        private final LockId lock;
        private final Runnable listener;

        Told(LockId lock, Runnable listener) {
            this.lock = lock;
            this.listener = listener;
        }

        boolean isOver() {
            return session.remaining(lock).isZero();
        }

        void tell() {
            if (told.remove(this)) {
                listener.run();
            }
        }

        @Override
        public void close() {
            told.remove(this);
        }
    }

    SessionEnd(Session session) {
        this.session = session;
        registration = session.addListener(this);
    }

    /**
     * Sets how the work of one kind is stopped before the session is closed; see {@link SessionWork#stop}.
     *
     * @param isOfCaller whether the calling thread runs that work
     */
    void beforeClose(Kind kind, Supplier<CompletableFuture<?>> stop, BooleanSupplier isOfCaller) {
        callerChecks.put(kind, isOfCaller);
        stops.put(kind, stop);
    }

    @Override
    public boolean runsOnCallingThread() {
        return callerChecks.values().stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    @Override
    public CompletableFuture<?> stop(Kind kind) {
        return stops.getOrDefault(kind, () -> CompletableFuture.completedFuture(null))
                .get();
    }

    @Override
    public void onStateChanged(SessionState state) {
        // A lost session is final too: another one may follow, but the locks of this one are over.
        if (state.isFinal()) {
            told.stream().filter(Told::isOver).forEach(this::tellInSpiteOfOthers);
        }
    }

    /** A failing listener must not stop the others, or their leases would stay valid after the end of the session. */
    private void tellInSpiteOfOthers(Told next) {
        try {
            next.tell();
        } catch (RuntimeException | Error failure) {
            LOG.error("a listener of the end of a session failed", failure);
        }
    }

    /** Calls a listener once when the session of a lock is over, or at once if it is over already. */
    Registration tell(LockId lock, Runnable listener) {
        Told added = new Told(lock, listener);
        told.add(added);
        // Add the listener before this check, so that no end of the session is missed in between.
        if (added.isOver()) {
            added.tell();
        }
        return added;
    }

    /** The number of listeners. */
    int size() {
        return told.size();
    }

    @Override
    public void close() {
        registration.close();
    }
}
