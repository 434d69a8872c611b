package io.balsa.raft.internal.network.client;

import io.balsa.raft.internal.port.Backoff;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.LeaderHint;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Moves a client with a single address away from a node that responds, but is of no use: it is cut off from the leader, was removed, or is too old
 * to forward. If the address belongs to a load balancer, a new connection may reach another node. Used on the loop of the link.
 */
final class StuckLink {
    /** An election takes less. A gap of this length between two rejections also ends their series. */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long RECONNECT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Most addresses have one node, and during an outage all its clients ask. */
    private static final Backoff QUESTIONS = Backoff.ofMillis(500, 30_000);

    private final LongSupplier nanoTime;
    private final Supplier<CompletableFuture<Boolean>> hasOtherNodes;
    private volatile boolean isBalanced;
    private boolean isRejecting;
    private long firstNanos;
    private long lastNanos;
    private long nextNanos;
    private int questions;

    /** @param hasOtherNodes finds out whether the address leads to other nodes too. Without that, to reconnect would only interrupt watches */
    StuckLink(LongSupplier nanoTime, Supplier<CompletableFuture<Boolean>> hasOtherNodes) {
        this.nanoTime = nanoTime;
        this.hasOtherNodes = hasOtherNodes;
        this.nextNanos = nanoTime.getAsLong();
    }

    /** Notes a response of the node, and returns whether the link should reconnect. */
    // An unanswered question is asked again.
    @SuppressWarnings("FutureReturnValueIgnored")
    boolean wantsReconnectAfter(ClientResponse response) {
        if (!isRejection(response)) {
            // Such a node may still serve reads.
            isRejecting &= !(response instanceof ClientResponse.Applied);
            return false;
        }
        long now = nanoTime.getAsLong();
        if (!isRejecting || now - lastNanos >= STUCK_NANOS) {
            isRejecting = true;
            firstNanos = now;
        }
        lastNanos = now;
        if (now - firstNanos < STUCK_NANOS || now - nextNanos < 0) {
            return false;
        }
        if (isBalanced) {
            nextNanos = now + RECONNECT_INTERVAL_NANOS;
            return true;
        }
        nextNanos = now + QUESTIONS.delayNanos(questions++);
        hasOtherNodes.get().thenAccept(has -> isBalanced = isBalanced || has);
        return false;
    }

    private static boolean isRejection(ClientResponse response) {
        return response instanceof ClientResponse.NotLeader notLeader
                ? notLeader.leader().filter(LeaderHint::canForward).isEmpty()
                : response instanceof ClientResponse.Unavailable;
    }
}
