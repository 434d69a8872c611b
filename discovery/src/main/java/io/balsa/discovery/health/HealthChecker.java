package io.balsa.discovery.health;

import io.balsa.discovery.balance.HealthCheckConfig;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.statemachine.internal.services.InstanceRules;
import io.balsa.statemachine.session.Services;
import io.balsa.statemachine.session.Session;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Checks the service instances that request it ({@link HealthCheckConfig}), while its node leads the cluster. So only one node
 * checks at a time, and the next leader continues. Start one on each node of a cluster; {@code balsa serve} does that
 * automatically. Until its process has one, the sessions of an embedded voter reject instances that request a check.
 *
 * <pre>{@code
 * HealthChecker.start("10.0.0.1", node::openSession, () -> node.status().role() == Role.LEADER, HealthCheckConfig.defaults());
 * }</pre>
 *
 * <p>Instances at link-local addresses are not checked, nor at loopback addresses, unless the node itself listens at one. For
 * them, only their own reports count.
 *
 * <p>Wildcard, multicast and cloud metadata addresses are not checked either. At most 256 checks run concurrently, and 2,000
 * start per second. They take about 1 KB per instance, and at most 1/16 of the heap. An instance beyond that is checked once it
 * changes while there is capacity.
 */
public final class HealthChecker implements AutoCloseable {
    private static final Log LOG = Log.of(HealthChecker.class);
    private static final long LOOK_MILLIS = 1_000;

    /** The session and checks of one leadership. */
    private record Term(Session session, InstanceChecks checks) {
        void end() {
            checks.close();
            // Do not wait, because there may be no quorum or no node. Then the session expires.
            var unused = session.closeAsync();
        }
    }

    private final String listenHost;
    private final Supplier<Session> sessions;
    private final BooleanSupplier isLeading;
    private final Optional<HealthCheckConfig> otherwise;
    /** A separate thread, because opening a session may block. */
    private final ScheduledExecutorService looking = new SchedulingPool("balsa-health-leader");

    private volatile Optional<String> lastFailure = Optional.empty();

    // Guarded by this.
    private Optional<Term> term = Optional.empty();
    private boolean isClosed;

    private HealthChecker(
            String listenHost,
            Supplier<Session> sessions,
            BooleanSupplier isLeading,
            Optional<HealthCheckConfig> otherwise) {
        this.listenHost = listenHost;
        this.sessions = sessions;
        this.isLeading = isLeading;
        this.otherwise = otherwise;
    }

    /**
     * Starts a checker, which works while the node leads.
     *
     * @param listenHost the host name or address at which the node listens. If it is a loopback address, as with all nodes on one
     *     machine, instances at loopback addresses are checked too
     * @param sessions opens a session with the cluster, which the checker closes
     * @param isLeading whether the node leads the cluster now; asked once a second
     * @param otherwise the values for settings that an instance does not give
     */
    public static HealthChecker start(
            String listenHost, Supplier<Session> sessions, BooleanSupplier isLeading, HealthCheckConfig otherwise) {
        return start(new HealthChecker(listenHost, sessions, isLeading, Optional.of(otherwise)));
    }

    /**
     * For a node that must not check instances. While it leads, no instance counts as failing a check, because no check could
     * clear that again.
     *
     * @param sessions opens a session with the cluster, which the checker closes
     * @param isLeading whether the node leads the cluster now; asked once a second
     */
    public static HealthChecker startWithoutChecks(Supplier<Session> sessions, BooleanSupplier isLeading) {
        return start(new HealthChecker("", sessions, isLeading, Optional.empty()));
    }

    private static HealthChecker start(HealthChecker checker) {
        var unused =
                checker.looking.scheduleWithFixedDelay(checker::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
        InstanceRules.checkerStarted();
        return checker;
    }

    private void look() {
        try {
            boolean leads = isLeading.getAsBoolean();
            Optional<Term> present = term();
            if (present.isPresent() && (!leads || present.get().checks().isOver())) {
                end();
            } else if (leads && present.isEmpty()) {
                begin();
            }
            lastFailure = Optional.empty();
        } catch (RequestException e) {
            LOG.debug("service instances are not checked yet: {}", e.getMessage());
            failed(e);
        } catch (IOException | RuntimeException e) {
            if (!isClosed()) {
                LOG.warn("service instances are not checked yet", e);
                failed(e);
            }
        }
    }

    private void failed(Exception cause) {
        lastFailure = Optional.of(
                "can't check service instances: " + cause + "; remove that cause, or transfer the leadership");
    }

    private synchronized Optional<Term> term() {
        return term;
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private void begin() throws IOException {
        Prober prober = Prober.start(new AddressRule(listensAtLoopback()));
        Session session;
        try {
            session = sessions.get();
        } catch (RuntimeException e) {
            prober.close();
            throw e;
        }
        Term begun = new Term(session, new InstanceChecks(session.services(), otherwise, prober));
        if (keep(begun)) {
            session.services().watch(Services.ALL, begun.checks());
        } else {
            begun.end();
        }
    }

    private synchronized boolean keep(Term begun) {
        if (!isClosed) {
            term = Optional.of(begun);
        }
        return !isClosed;
    }

    private boolean listensAtLoopback() {
        try {
            // An empty name would be resolved to this machine.
            return !listenHost.isEmpty() && InetAddress.getByName(listenHost).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private void end() {
        Optional<Term> ended;
        synchronized (this) {
            ended = term;
            term = Optional.empty();
        }
        ended.ifPresent(Term::end);
    }

    /** Why the checks can't start, for the node's warning. Never blocks. */
    public Optional<String> failure() {
        return looking.isShutdown() ? Optional.empty() : lastFailure;
    }

    /** Ends all checks, without waiting for the cluster. The registry keeps the results. */
    @Override
    public void close() {
        synchronized (this) {
            if (!isClosed) {
                InstanceRules.checkerClosed();
            }
            isClosed = true;
        }
        looking.shutdownNow();
        end();
    }
}
