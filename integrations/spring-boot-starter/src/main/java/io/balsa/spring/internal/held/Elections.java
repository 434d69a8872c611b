package io.balsa.spring.internal.held;

import io.balsa.lock.LeaderElection;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * The elections in which this application takes part. It campaigns as soon as the application has started. It resigns after the web server
 * and the schedulers have stopped, and before the session is closed. Thread-safe.
 */
public final class Elections implements SmartLifecycle, DisposableBean {
    /** Lower than the phase of Spring's schedulers, which is half of the largest integer, so that their tasks end first. */
    public static final int PHASE = Integer.MAX_VALUE / 2 - 1_024;

    private final Session session;
    private final Duration ttl;
    private final ApplicationEventPublisher events;
    // Guarded by this.
    private final Map<String, Election> elections = new LinkedHashMap<>();
    private final Map<LeaderElection, Registration> campaigns = new LinkedHashMap<>();
    private boolean isRunning;

    public Elections(Session session, Duration ttl, ApplicationEventPublisher events) {
        this.session = session;
        this.ttl = ttl;
        this.events = events;
    }

    /** Takes part in an election as soon as the application has started. */
    public synchronized Election join(String name) {
        return elections.computeIfAbsent(name, newName -> {
            Election election = new Election(newName, events);
            if (isRunning) {
                campaign(election);
            }
            return election;
        });
    }

    /** The threads that work as the leader of an election. */
    public synchronized List<Thread> threads() {
        return elections.values().stream()
                .map(Election::term)
                .filter(Objects::nonNull)
                .flatMap(term -> term.threads().stream())
                .toList();
    }

    private void campaign(Election election) {
        LeaderElection campaign =
                LeaderElection.of(session, election.name(), session.options().clientName(), ttl);
        campaigns.put(campaign, campaign.keepCampaigning(election));
    }

    @Override
    public synchronized void start() {
        if (!isRunning) {
            isRunning = true;
            elections.values().forEach(this::campaign);
        }
    }

    /** Ends all leaderships, without waiting for their work. */
    public void beginStop() {
        List<Registration> ending;
        synchronized (this) {
            ending = List.copyOf(campaigns.values());
        }
        ending.forEach(Registration::close);
    }

    /**
     * Returns when the work of all leaderships has ended. Waits for each election for at most 10 s, after the grace
     * period of its virtual threads.
     */
    @Override
    public void stop() {
        Map<LeaderElection, Registration> ended;
        synchronized (this) {
            isRunning = false;
            ended = new LinkedHashMap<>(campaigns);
            campaigns.clear();
        }
        // First ends all leaderships, then waits, so that the times do not add up.
        ended.values().forEach(Registration::close);
        ended.keySet().forEach(LeaderElection::close);
    }

    @Override
    public synchronized boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /** Needed if the context is closed before it has started completely. */
    @Override
    public void destroy() {
        stop();
    }
}
