package io.balsa.cap.internal.client;

import io.balsa.cap.CapManager;
import io.balsa.cap.internal.proto.CapRequest;
import io.balsa.raft.internal.port.RaftService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Commands of an operator for one node in another process. The futures fail with a {@link io.balsa.raft.client.NotAppliedException} if the
 * node does not take them.
 */
public final class CapCommands {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private CapCommands() {}

    /** Degrades a node until {@link #recover}, like {@link CapManager#degrade}. A node that starts anew is not degraded. */
    public static CompletableFuture<Void> degrade(RaftService node) {
        return send(node, CapRequest.Kind.DEGRADE);
    }

    /**
     * Ends the degradation of a node, however it began. After a partition, also begins the recovery of a node with {@code auto_recovery:
     * false}, as soon as all nodes are connected.
     */
    public static CompletableFuture<Void> recover(RaftService node) {
        return send(node, CapRequest.Kind.RECOVER);
    }

    private static CompletableFuture<Void> send(RaftService node, CapRequest.Kind kind) {
        CapRequester client = new CapRequester(List.of(node), TIMEOUT, () -> {});
        return client.ask(CapRequester.request(kind, ""))
                .whenComplete((done, failure) -> client.close())
                .thenApply(done -> null);
    }
}
