package io.balsa.lock;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.SessionWork;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.statemachine.session.LockInfo;
import io.balsa.statemachine.session.LockListener;
import io.balsa.statemachine.session.LockWatch;
import io.balsa.statemachine.session.Registration;
import io.balsa.statemachine.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Elects one leader among the processes that campaign under a name, and reports the leader to observers.
 *
 * <p>An election is a lock with the same name, which the leader holds and renews automatically. {@code balsa lock show NAME}
 * shows the leader and the candidates. The leader's lease is valid no longer than the cluster's, and reports its loss. Its token
 * is the leader's term: storage that checks it can refuse late writes of a former leader.
 *
 * <p>Thread-safe. {@link #close} ends all campaigns and resigns. The session stays open.
 */
public final class LeaderElection implements AutoCloseable {
    private static final Log LOG = Log.of(LeaderElection.class);

    private final Session session;
    private final String name;
    private final Supplier<Candidacy> candidacies;
    /** For campaigns that end with their first leadership. */
    private final Candidacy single;

    private final Set<LastingCampaign> lasting = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * The present leader.
     *
     * @param candidate the name under which it campaigned
     * @param clientName the client name of its session
     * @param token its term, larger than all earlier terms
     */
    public record Leader(String candidate, String clientName, long token) {}

    private LeaderElection(Session session, String name, String candidate, Duration ttl) {
        this(session, name, candidate, ttl, Optional.empty());
    }

    /** @param timer threads and clock for tests; empty to create them */
    LeaderElection(Session session, String name, String candidate, Duration ttl, Optional<LeaseTimer> timer) {
        this.session = Objects.requireNonNull(session, "session");
        this.name = Objects.requireNonNull(name, "name");
        Objects.requireNonNull(ttl, "ttl");
        Objects.requireNonNull(candidate, "candidate");
        candidacies = () -> new Candidacy(session, name, candidate, ttl, timer);
        single = candidacies.get();
    }

    /**
     * Opens an election, to campaign in it or to observe it.
     *
     * @param name of the election
     * @param candidate the name under which this process campaigns, such as its address; at most 1 KiB in UTF-8
     * @param ttl if the leader is silent for this long, the next candidate leads
     */
    public static LeaderElection of(Session session, String name, String candidate, Duration ttl) {
        return new LeaderElection(session, name, candidate, ttl);
    }

    /**
     * Campaigns until closed. After each leadership, even one that ended with the session, this process campaigns again, behind
     * the candidates that already wait. The listener first hears that the leadership is over. Use this for a service that always
     * needs a leader.
     *
     * <p>The leader's work may run inside {@code onElected}. Its thread is interrupted when leadership is lost. If it throws, the
     * process resigns. After that, or after a leadership of less than 500 ms, it campaigns again with a backoff of 500 ms.
     *
     * @return close it to end the campaign. If this process leads, it resigns as soon as {@link LeadershipListener#onDeposed} has
     *     returned. Closing does not wait for that
     */
    public Registration keepCampaigning(LeadershipListener listener) {
        Objects.requireNonNull(listener, "listener");
        Candidacy candidacy = candidacies.get();
        LastingCampaign campaign = new LastingCampaign(name, candidacy, listener, lasting::remove);
        lasting.add(campaign);
        if (closed) {
            // The campaign then fails, and its listener hears that.
            candidacy.close();
        }
        campaign.stand();
        return campaign;
    }

    /**
     * Campaigns for one leadership, behind the earlier candidates. The campaign lasts until this process leads or cancels it,
     * through outages of the cluster and the loss of the session. To resign, close the lease. After the leadership, this process
     * is no longer a candidate until it campaigns again, which it may do at once. {@link #keepCampaigning} does that
     * automatically.
     *
     * <p>A {@code get} that times out or is interrupted does not end the campaign. But if the future has dependent stages, and all of
     * them were cancelled or have timed out, no code would receive the leadership. It is then released, like a
     * {@linkplain DistributedLock#tryAcquireAsync(String, Duration, Duration) lock}.
     *
     * @return the leadership; cancel the future to end the campaign. The future fails if the election or the session is closed,
     *     or the cluster refuses the request ({@link io.balsa.statemachine.session.InvalidRequestException})
     */
    public CompletableFuture<LockLease> campaign() {
        return single.campaign();
    }

    /** The present leader, if there is one. Linearizable. */
    public Optional<Leader> leader() {
        return leaderOf(session.locks().show(name));
    }

    /** Like {@link #leader}. */
    public CompletableFuture<Optional<Leader>> leaderAsync() {
        return session.locks().showAsync(name).thenApply(LeaderElection::leaderOf);
    }

    private static Optional<Leader> leaderOf(LockInfo lock) {
        return lock.holder()
                .map(holder -> new Leader(
                        holder.data(), holder.clientName(), holder.id().token()));
    }

    /** The names of the waiting candidates, the next leader first. */
    public List<String> candidates() {
        return session.locks().show(name).waiters().stream()
                .map(LockInfo.Waiter::data)
                .toList();
    }

    /**
     * Reports the present leader to an observer, at once and after each change, until the registration or the session is closed.
     * A leader that led only for a moment may be missed.
     *
     * <p>When this process loses its session, the leader is unknown, and the observer gets an empty value. It gets the leader as
     * soon as the cluster answers.
     *
     * @param observer called on its own thread, where it may block
     */
    public Registration observe(Consumer<Optional<Leader>> observer) {
        Objects.requireNonNull(observer, "observer");
        return observe(observer, () -> observer.accept(Optional.empty()));
    }

    /**
     * Like {@link #observe(Consumer)}, for an observer that must distinguish "no leader" from "the cluster can't be reached".
     *
     * @param onSessionLost called when this process loses its session. The leader is unknown until the observer's next call. Runs
     *     on the observer's thread
     */
    public Registration observe(Consumer<Optional<Leader>> observer, Runnable onSessionLost) {
        Objects.requireNonNull(observer, "observer");
        Objects.requireNonNull(onSessionLost, "onSessionLost");
        LockWatch watch = session.locks().watch(name, new LockListener() {
            @Override
            public void onHolders(LockInfo lock) {
                observer.accept(leaderOf(lock));
            }

            @Override
            public void onSessionLost() {
                onSessionLost.run();
            }
        });
        return watch::close;
    }

    /**
     * Ends all campaigns. A leadership from {@link #campaign} ends at once. A leadership from {@link #keepCampaigning} ends as
     * soon as {@link LeadershipListener#onDeposed} has returned.
     *
     * <p>This method waits for {@code onDeposed} for at most 10 s, and only while its lease has not been lost. It does
     * not wait if that listener itself calls it. It waits for the cluster's answer for at most 1 s, because a cluster
     * without a majority gives none. {@link Session#close} waits for {@code onDeposed} in the same way, unless this
     * method has already done so.
     */
    @Override
    public void close() {
        close(SessionWork.Kind.LEADERSHIP.timeout());
    }

    /** @param timeout how long listeners have to stop the leader's work */
    void close(Duration timeout) {
        closed = true;
        List<LastingCampaign> campaigns = List.copyOf(lasting);
        campaigns.forEach(LastingCampaign::close);
        single.close();
        WorkInterrupter.awaitGrace(CompletableFuture.allOf(
                campaigns.stream().map(LastingCampaign::grace).toArray(CompletableFuture[]::new)));
        CompletableFuture<Void> ended = CompletableFuture.allOf(
                campaigns.stream().map(LastingCampaign::ended).toArray(CompletableFuture[]::new));
        if (!Uninterrupted.await(ended, timeout.toNanos())) {
            campaigns.forEach(LastingCampaign::stopWaiting);
            LOG.warn(
                    "a listener of election '{}' still stops the leader's work; this process holds the election until that is done,"
                            + " or the session is closed",
                    name);
        }
    }
}
