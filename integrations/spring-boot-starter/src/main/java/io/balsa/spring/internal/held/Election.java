package io.balsa.spring.internal.held;

import io.balsa.lock.LeadershipListener;
import io.balsa.lock.LockLease;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.spring.LeadershipGainedEvent;
import io.balsa.spring.LeadershipLostEvent;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.context.ApplicationEventPublisher;

/** The state of one election in this application: whether this instance leads, and the work that it runs as leader. Thread-safe. */
public final class Election implements LeadershipListener {
    private static final Log LOG = Log.of(Election.class);

    private final String name;
    private final ApplicationEventPublisher events;
    private final List<Runnable> observers = new CopyOnWriteArrayList<>();
    /** Null while this process does not lead. */
    private volatile Term term;

    Election(String name, ApplicationEventPublisher events) {
        this.name = name;
        this.events = events;
    }

    String name() {
        return name;
    }

    /** The present leadership of this process, or null. */
    public Term term() {
        return term;
    }

    /** Runs a task on another thread after each change of {@link #term}. */
    public void observe(Runnable observer) {
        observers.add(observer);
    }

    @Override
    public void onElected(LockLease lease) {
        Term begun = new Term(lease);
        Works.Work work = begun.begin();
        if (work == null) {
            // The leadership ended before this call.
            return;
        }
        LOG.info("this instance leads election '{}' from now on, with token {}", name, lease.token());
        term = begun;
        observers.forEach(ApplicationThreads.shared()::execute);
        lease.onLost(Urgent.task(begun::end));
        // Listeners run work of the leader, too.
        HeldByThread.enter(begun);
        try {
            events.publishEvent(new LeadershipGainedEvent(name, lease));
        } finally {
            HeldByThread.exit();
            work.close();
        }
    }

    @Override
    public void onDeposed() {
        Term over = term;
        if (over == null) {
            return;
        }
        over.end();
        term = null;
        observers.forEach(ApplicationThreads.shared()::execute);
        try {
            over.awaitEnd();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        LOG.info("this instance does not lead election '{}' any more", name);
        events.publishEvent(new LeadershipLostEvent(name));
    }

    @Override
    public void onEnd(RequestException cause) {
        LOG.error("this instance takes no part in election '{}' any more: {}", name, cause.getMessage());
    }
}
