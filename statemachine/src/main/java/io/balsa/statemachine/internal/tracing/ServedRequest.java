package io.balsa.statemachine.internal.tracing;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.port.CommandTrace;
import io.balsa.raft.internal.port.RequestTrace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** A traced request that a node works on, and when it reached each stage. All times are in nanoseconds of one clock. Thread-safe. */
final class ServedRequest implements CommandTrace {
    /**
     * A part of the time that a request took.
     *
     * @param isDone whether the request got to the end of this stage before it was answered
     */
    record Stage(String name, long fromNanos, long toNanos, boolean isDone) {}

    private final NodeId node;
    private final RequestTrace parent;
    private final RequestName name;
    private final LongSupplier clock;
    private final long receivedNanos;
    private final List<Stage> stages = new ArrayList<>();
    private long index;
    private long stageNanos;
    private boolean isCommitted;
    private long answeredNanos;
    private Optional<String> failure = Optional.empty();

    /** @param parent the span of the client; {@link RequestTrace#NONE} if this request begins a trace */
    ServedRequest(NodeId node, RequestTrace parent, RequestName name, LongSupplier clock) {
        this.node = node;
        this.parent = parent;
        this.name = name;
        this.clock = clock;
        this.receivedNanos = clock.getAsLong();
        this.stageNanos = receivedNanos;
    }

    @Override
    public byte[] traceParent() {
        return parent.traceParent();
    }

    NodeId node() {
        return node;
    }

    RequestTrace parent() {
        return parent;
    }

    RequestName name() {
        return name;
    }

    long receivedNanos() {
        return receivedNanos;
    }

    @Override
    public synchronized void appended(long newIndex) {
        index = newIndex;
        next("queue");
    }

    @Override
    public synchronized void durableOnLeader() {
        beside("sync on leader");
    }

    @Override
    public synchronized void durableOn(NodeId follower) {
        beside("replicate to " + follower);
    }

    @Override
    public synchronized void committed() {
        if (!isCommitted) {
            isCommitted = true;
            next("commit");
        }
    }

    /** An applied command is committed. The leader may report the commit later than that. Under load, it does not report it at all. */
    @Override
    public synchronized void applied() {
        committed();
        next("apply");
    }

    /** @param newFailure why the node did not serve it; empty if it did */
    synchronized void answered(Optional<String> newFailure) {
        failure = newFailure;
        if (index > 0 && !isCommitted) {
            stages.add(new Stage("commit", stageNanos, clock.getAsLong(), false));
        } else if (index > 0) {
            next("answer");
        }
        answeredNanos = clock.getAsLong();
    }

    /** Ends the present stage, after which the next one begins. */
    private void next(String stage) {
        long now = clock.getAsLong();
        stages.add(new Stage(stage, stageNanos, now, true));
        stageNanos = now;
    }

    /** Ends a stage that began together with the present one. */
    private void beside(String stage) {
        stages.add(new Stage(stage, stageNanos, clock.getAsLong(), true));
    }

    synchronized List<Stage> stages() {
        return List.copyOf(stages);
    }

    /** The index of the entry; 0 if the leader did not append one. */
    synchronized long index() {
        return index;
    }

    synchronized long answeredNanos() {
        return answeredNanos;
    }

    synchronized Optional<String> failure() {
        return failure;
    }
}
