package io.balsa.raft.internal.node;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.base.heap.HaltReason;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.node.driver.PeerEvents;
import io.balsa.raft.internal.node.driver.RaftDriver;
import io.balsa.raft.internal.node.handoff.Observed;
import io.balsa.raft.internal.node.health.HealthView;
import io.balsa.raft.internal.node.lifecycle.Handover;
import io.balsa.raft.internal.node.lifecycle.NodeLife;
import io.balsa.raft.internal.node.membership.ListCheck;
import io.balsa.raft.internal.node.membership.MembershipWatch;
import io.balsa.raft.internal.node.snapshots.SnapshotWriter;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.raft.internal.state.hosted.HostedMachine;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Starts the parts of a {@link RaftNode}, and stops them in the right order when it is closed or halts. Thread-safe.
 */
final class StartStop {
    private static final long JOIN_MILLIS = 5_000;

    /** Longer, since the application closes the resources of its state once the node is closed. */
    private static final long HOSTED_JOIN_MILLIS = 30_000;

    /** Operators know these messages by the name of the node's class. */
    private final Log logger = Log.ofReplica(RaftNode.class);

    private final NodeDescription description;
    private final NodeId id;
    private final NodeLife life;
    private final NodeMachinery machinery;
    private final RaftDriver driver;
    private final HealthView health;
    private final CallerReads callerReads;
    private final RaftService service;
    private final Object closing = new Object();

    /** Guarded by {@link #closing}. */
    private boolean closed;

    /** The last term whose leadership this node has tried to transfer because it closes; 0 for none. */
    private volatile long handoverTerm;

    /** @param service takes the request that transfers the leadership */
    StartStop(
            NodeDescription description,
            NodeLife life,
            NodeMachinery machinery,
            HealthView health,
            CallerReads callerReads,
            RaftService service) {
        this.description = description;
        this.id = description.id;
        this.life = life;
        this.machinery = machinery;
        this.driver = machinery.driver;
        this.health = health;
        this.callerReads = callerReads;
        this.service = service;
    }

    /** See {@link RaftNode#start}. */
    void start() {
        MembershipWatch membership = machinery.membership;
        life.begin();
        try {
            synchronized (closing) {
                if (closed) {
                    return;
                }
                life.holdProcess();
                driver.connect(new PeerEvents(driver, membership, machinery.rivals, this::halt));
                machinery.tasks.start(this::halt);
                machinery.health.start(description.taskRunner, life::isRunning);
            }
        } catch (RuntimeException | Error failure) {
            close();
            throw failure;
        }
        logger.info(
                "node {} of {} starts, members {}",
                id,
                description.clusterId,
                driver.observed().configuration());
        if (!membership.waitsForFormerMembers()) {
            ListCheck.describe(
                            id,
                            description.clusterId,
                            description.configuration,
                            driver.observed().configuration(),
                            membership.missingFounders().isEmpty(),
                            description.memberCommands)
                    .ifPresent(difference -> logger.warn("{}", difference));
        }
    }

    /** See {@link RaftNode#close}. */
    void close() {
        handOver();
        if (life.isRunning()) {
            SnapshotOnClose.run(description, machinery);
        }
        synchronized (closing) {
            if (closed) {
                return;
            }
            closed = true;
            stop("the node was closed");
            machinery.health.close();
            long millis = description.stateMachine instanceof HostedMachine ? HOSTED_JOIN_MILLIS : JOIN_MILLIS;
            long deadlineNanos = SystemClock.INSTANCE.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            boolean ended = machinery.tasks.join(millis) && driver.hardStates().await(millis);
            boolean isIdle = callerReads.awaitIdle(deadlineNanos);
            closeQuietly("transport", description.transport);
            if (ended && isIdle) {
                closeStorage();
            } else if (ended) {
                logger.warn("node {}: its storage stays open until a function of readShared returns", id);
                callerReads.whenIdle(this::closeStorage);
            } else {
                driver.hardStates().abandon();
                // Closing a file under a thread that still writes to it could do more harm than leaving it open.
                logger.warn("node {}: a thread does not end; its storage is left open", id);
            }
        }
        life.tellEnd();
        life.close();
    }

    /** The first step of {@link #close}. It waits for a successor only once per term. */
    void handOver() {
        life.beginToClose();
        Observed observed = driver.observed();
        Duration timeout = description.options.handoverTimeout();
        if (life.isRunning()
                && observed.role() == Role.LEADER
                && !timeout.isZero()
                && observed.term() != handoverTerm) {
            Handover.run(id, service, description.clock, timeout);
            handoverTerm = observed.term();
        }
    }

    /** The log comes last, since no other node can open the store while the log is open. */
    private void closeStorage() {
        try {
            description.snapshots.ifPresent(storage -> closeQuietly("snapshots", storage));
        } finally {
            closeQuietly("hard state", description.hardStates);
            closeQuietly("log", description.log);
        }
    }

    /** Stops the node after a failure. It runs on the thread that failed, so it must not wait for another. */
    private void halt(Throwable cause) {
        if (!life.haltsBy(cause)) {
            return;
        }
        // Nested, since without memory each step may fail, and the next must run nevertheless.
        try {
            stop("the node halted: " + cause.getMessage());
        } finally {
            try {
                closeQuietly("transport", description.transport);
                logger.error("node {} halts: {}", id, HaltReason.of(cause), cause);
            } finally {
                life.tellEnd();
            }
        }
    }

    private void stop(String reason) {
        life.stop();
        machinery.snapshotWriter.ifPresent(SnapshotWriter::stop);
        machinery.applier.stop();
        machinery.tasks.stop();
        driver.peers.close();
        machinery.admission.close(reason);
        health.stop();
    }

    private void closeQuietly(String what, AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception failure) {
            logger.warn("node {}: closing the {} failed", id, what, failure);
        }
    }
}
