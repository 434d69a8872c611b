package io.balsa.server.http;

import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.raft.internal.port.CopyCheck;
import io.balsa.raft.port.NotReadyException;
import io.balsa.statemachine.node.CoordinationNode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The answers to an orchestrator and a load balancer. Thread-safe. */
final class Probes {
    /** Kubernetes gives a probe one second unless it is told otherwise. */
    static final Duration READY_TIMEOUT = Duration.ofMillis(700);

    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    private volatile Optional<CoordinationNode> node = Optional.empty();
    /** The latest check. Requests that arrive while it is under way get its result, so there is never more than one. */
    private CompletableFuture<Page> check = CompletableFuture.completedFuture(Page.sentence(UNAVAILABLE, ""));

    private final CopyCheck copy = new CopyCheck();

    void show(CoordinationNode started) {
        node = Optional.of(started);
    }

    /** Whether the process works. A node without a leader does: a restart would help neither the node nor the cluster. */
    CompletableFuture<Page> live() {
        boolean hasHalted = node.isPresent() && node.get().halted().isCompletedExceptionally();
        return CompletableFuture.completedFuture(
                hasHalted
                        ? Page.sentence(UNAVAILABLE, "the node has halted; its log says why")
                        : Page.sentence(OK, "live"));
    }

    /**
     * Whether the node serves requests: it can reach a leader, and has applied all that was committed when it was asked. To know this, it
     * sends the leader one read.
     */
    synchronized CompletableFuture<Page> ready() {
        if (node.isEmpty()) {
            return CompletableFuture.completedFuture(
                    Page.sentence(UNAVAILABLE, "not ready: the node is starting, and reads its log"));
        }
        if (check.isDone()) {
            CoordinationNode asked = node.get();
            check = CompletableFuture.supplyAsync(
                    () -> ask(asked), task -> ThreadShortage.startThread("balsa-readiness", task));
        }
        return check;
    }

    private Page ask(CoordinationNode node) {
        try {
            node.awaitReady(READY_TIMEOUT);
            return copy.obstacle(node.status())
                    .map(reason -> Page.sentence(UNAVAILABLE, "not ready: " + reason))
                    .orElse(Page.sentence(OK, "ready"));
        } catch (NotReadyException reason) {
            return Page.sentence(UNAVAILABLE, "not ready: " + reason.getMessage());
        }
    }
}
