package io.balsa.raft.internal.members;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.FallibleTask;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.pools.SchedulingPool;
import io.balsa.raft.port.MemberMessages;
import io.balsa.raft.port.NodeStatus;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs a {@link MemberReconciler} in real time, over the connections between the members. Thread-safe. */
public final class ReconcilerThread implements FallibleTask, MemberMessages.Receiver, AutoCloseable {
    private static final Log LOG = Log.of(ReconcilerThread.class);
    private static final String TOPIC = "member-list";

    private final MemberReconciler reconciler;
    private final MemberMessages messages;
    private final ScheduledExecutorService thread;
    private final Set<NodeId> peers = ConcurrentHashMap.newKeySet();

    private volatile Optional<String> lastFailure = Optional.empty();

    private ReconcilerThread(MemberReconciler reconciler, MemberMessages messages) {
        this.reconciler = reconciler;
        this.messages = messages;
        this.thread = new SchedulingPool("balsa-members-" + messages.self());
    }

    /** Runs the reconciler of the node with this status, until the result is closed. */
    public static ReconcilerThread start(
            MemberReconciler reconciler, Supplier<NodeStatus> status, MemberMessages messages) {
        ReconcilerThread started = new ReconcilerThread(reconciler, messages);
        messages.receive(TOPIC, started);
        // The first tick decides whether the node may be ready.
        started.tick(status);
        Future<?> unused = started.thread.scheduleWithFixedDelay(
                () -> started.tick(status),
                MemberReconciler.PERIOD_NANOS,
                MemberReconciler.PERIOD_NANOS,
                TimeUnit.NANOSECONDS);
        return started;
    }

    private void tick(Supplier<NodeStatus> status) {
        try {
            reconciler.tick(status.get(), bytes -> peers.forEach(peer -> messages.send(TOPIC, peer, bytes)));
            lastFailure = Optional.empty();
        } catch (RuntimeException | OutOfMemoryError failure) {
            // The executor would cancel all later ticks.
            LOG.warn("node {} could not check its membership", messages.self(), failure);
            lastFailure = Optional.of("can't check its membership: " + failure + "; restart it");
        }
    }

    @Override
    public void received(NodeId from, byte[] bytes) {
        reconciler.received(from, bytes);
    }

    @Override
    public void connected(NodeId to) {
        peers.add(to);
    }

    @Override
    public void disconnected(NodeId to) {
        peers.remove(to);
    }

    @Override
    public Optional<String> failure() {
        return lastFailure;
    }

    @Override
    public void close() {
        messages.end(TOPIC);
        thread.shutdownNow();
    }
}
