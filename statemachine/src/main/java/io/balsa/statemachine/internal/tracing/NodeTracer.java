package io.balsa.statemachine.internal.tracing;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.platform.pools.QueuingPool;
import io.balsa.raft.internal.port.DaemonThreads;
import io.balsa.raft.internal.port.RaftService;
import io.opentelemetry.api.OpenTelemetry;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Makes the spans of served requests on a thread of its own, which ends when it is idle. Thread-safe. */
public final class NodeTracer implements AutoCloseable {
    private static final Log LOG = Log.of(NodeTracer.class);
    private static final int MAX_WAITING = 1024;
    private static final long IDLE_SECONDS = 30;

    private final Supplier<OpenTelemetry> openTelemetry;
    private final double share;
    private final ThreadPoolExecutor thread = new QueuingPool(
            1,
            Duration.ofSeconds(IDLE_SECONDS),
            new ArrayBlockingQueue<>(MAX_WAITING),
            DaemonThreads.named("balsa-tracing"));
    private final AtomicBoolean hasDropped = new AtomicBoolean();
    /** Null before the first traced request. Written by the thread only. */
    private volatile RequestSpans spans;

    private volatile Optional<String> lastFailure = Optional.empty();

    /** @param share of the requests that come without a span, from 0 to 1 */
    public NodeTracer(Supplier<OpenTelemetry> openTelemetry, double share) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("the share must be from 0 to 1, not " + share);
        }
        this.openTelemetry = openTelemetry;
        this.share = share;
    }

    /** Traces the requests to the service of a node. */
    public RaftService before(NodeId node, RaftService service) {
        return new TracedService(node, service, share, this::answered);
    }

    private void answered(ServedRequest request) {
        try {
            thread.execute(() -> write(request));
        } catch (RejectedExecutionException full) {
            if (!thread.isShutdown() && hasDropped.compareAndSet(false, true)) {
                LOG.warn("more requests are traced than can be recorded, so some are missing; trace fewer of them");
            }
        }
    }

    private void write(ServedRequest request) {
        if (lastFailure.isPresent()) {
            return;
        }
        try {
            if (spans == null) {
                spans = new RequestSpans(openTelemetry.get());
            }
            spans.write(request);
        } catch (RuntimeException | LinkageError failure) {
            lastFailure = Optional.of("has stopped tracing, after " + failure + "; remove that cause, and restart it");
            LOG.warn("tracing has failed, so no more requests are traced", failure);
        }
    }

    /** Why tracing has stopped, for the node's warning. Never blocks. */
    public Optional<String> failure() {
        return lastFailure;
    }

    /** Ends tracing. Waits up to a second until the last spans are made. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(1, TimeUnit.SECONDS)) {
                LOG.debug("the last spans are not made yet");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
