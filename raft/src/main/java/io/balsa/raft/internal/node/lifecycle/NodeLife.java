package io.balsa.raft.internal.node.lifecycle;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.heap.HaltReason;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.port.NodeState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/** Whether a node is new, running or stopped, and why it stopped. Tells the application when the node ends. Thread-safe. */
public final class NodeLife {
    private enum Stage {
        NEW,
        RUNNING,
        STOPPED
    }

    private final Log logger = Log.ofReplica(NodeLife.class);
    private final NodeId id;
    private final Executor executor;
    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.NEW);
    private final AtomicReference<Throwable> haltCause = new AtomicReference<>();
    private final CompletableFuture<Void> halted = new CompletableFuture<>();
    private volatile boolean isClosing;
    private volatile boolean isClosed;
    /** Empty if the process may end while the node runs. */
    private final Optional<ProcessHold> hold;

    /**
     * @param executor of the application
     * @param daemon whether the process may end while the node runs
     */
    public NodeLife(NodeId id, Executor executor, boolean daemon) {
        this.id = id;
        this.executor = executor;
        this.hold = daemon ? Optional.empty() : Optional.of(new ProcessHold(id.value()));
    }

    /** The node starts. */
    public void begin() {
        if (!stage.compareAndSet(Stage.NEW, Stage.RUNNING)) {
            throw new IllegalStateException("node " + id + " was started or closed before");
        }
    }

    /** Keeps the process running until the node has ended, unless the node is a daemon. */
    public void holdProcess() {
        hold.ifPresent(ProcessHold::begin);
    }

    /** Notes that the node is being closed. It still runs during its handover. */
    public void beginToClose() {
        isClosing = true;
    }

    /** See {@link NodeState#status}. */
    public NodeState.Status status(boolean hasKnownLeader, boolean isHostClosing) {
        if (haltCause.get() != null) {
            return NodeState.Status.FAILED;
        } else if (isClosed) {
            return NodeState.Status.STOPPED;
        } else if (isClosing || isHostClosing) {
            return NodeState.Status.STOPPING;
        }
        return hasKnownLeader ? NodeState.Status.RUNNING : NodeState.Status.STARTING;
    }

    public boolean isRunning() {
        return stage.get() == Stage.RUNNING;
    }

    public boolean hasStopped() {
        return stage.get() == Stage.STOPPED;
    }

    public void stop() {
        stage.set(Stage.STOPPED);
    }

    /**
     * Notes a failure after which the node can't go on.
     *
     * @return whether the node must halt because of it; false if it has stopped before
     */
    public boolean haltsBy(Throwable cause) {
        if (!hasStopped() && haltCause.compareAndSet(null, cause)) {
            return true;
        }
        if (haltCause.get() != cause) {
            logger.warn("node {}: another failure while it stops", id, cause);
        }
        return false;
    }

    /** Why the node halted; empty if it did not. */
    public Optional<Throwable> haltCause() {
        return Optional.ofNullable(haltCause.get());
    }

    /** Why a node that does not run takes no requests. */
    public String whyNotRunning() {
        return haltCause()
                .map(cause -> "node " + id + " halted: " + HaltReason.of(cause))
                .orElseGet(() -> "node " + id + (stage.get() == Stage.NEW ? " has not started" : " was closed"));
    }

    /** See {@code RaftNode.halted}. */
    public CompletableFuture<Void> halted() {
        return halted.copy();
    }

    /**
     * Completes {@link #halted}, exceptionally after a halt even if the node was closed since. The process may end only afterwards, so that
     * the application can choose the exit code.
     */
    public void tellEnd() {
        isClosed = true;
        tell(() -> {
            try {
                haltCause().ifPresentOrElse(halted::completeExceptionally, () -> halted.complete(null));
            } finally {
                hold.ifPresent(ProcessHold::release);
            }
        });
    }

    /** Lets the process end after the node was closed, even if the application's executor is blocked. */
    public void close() {
        hold.ifPresent(ProcessHold::close);
    }

    /** Runs an action on the application's executor. */
    public void tell(Runnable completion) {
        try {
            executor.execute(completion);
        } catch (RejectedExecutionException | OutOfMemoryError | InternalError rejected) {
            try {
                logger.warn("node {}: the executor takes no tasks ({}); completing here", id, rejected.toString());
            } finally {
                completion.run();
            }
        }
    }
}
