package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.ProgressFuture;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Reads a value for which the state machine waits for no change. While a server reports that it is executing the query, the call is not retried:
 * another server would take as long, and hold up its commands too.
 */
public class ReadCall extends Call<ClientResponse.Answer> {
    private final ReadConsistency consistency;
    private final long minIndex;
    private final byte[] query;

    /** Of {@link RateLimitedReads}. */
    boolean wasQueued;

    /** Null unless the call tries the client's own node first. */
    private OwnNode ownNode;

    // The last progress report. Written by the thread that brings it.
    private volatile long reportedNanos;
    private volatile boolean hasReport;

    public ReadCall(
            Dispatcher dispatcher, ReadConsistency consistency, long minIndex, byte[] query, long timeoutNanos) {
        this(dispatcher, consistency, minIndex, query, dispatcher.nanoTime(), timeoutNanos);
    }

    /** @param startNanos the start of its timeout */
    ReadCall(
            Dispatcher dispatcher,
            ReadConsistency consistency,
            long minIndex,
            byte[] query,
            long startNanos,
            long timeoutNanos) {
        super(dispatcher, CallRoom.Kind.READ, "the read", query.length, startNanos, timeoutNanos);
        this.consistency = consistency;
        this.minIndex = minIndex;
        this.query = query;
    }

    /** Lets the client's {@link OwnNode} serve a linearizable read. Called in the loop, before the call is submitted. */
    public void preferOwnNode() {
        // The leader serves a lease read in one round trip, which no follower can beat.
        ownNode = consistency == ReadConsistency.LINEARIZABLE ? dispatcher.ownNodeForRead() : null;
    }

    @Override
    String shortcut() {
        return ownNode == null ? null : ownNode.address();
    }

    @Override
    ClientResponse interpret(String address, ClientResponse response) {
        if (ownNode != null && response instanceof ClientResponse.Answer) {
            ownNode.servedBy(address, dispatcher.nanoTime());
        }
        if (isOnShortcut() && response instanceof ClientResponse.Busy busy) {
            // The leader may have capacity, so don't back off here.
            return new ClientResponse.Unavailable(busy.reason());
        }
        return response;
    }

    @Override
    boolean queuesAt(String address) {
        return !isOnShortcut() && dispatcher.rateLimitedReads().addIfOthersWait(this, address);
    }

    @Override
    Runnable retryAfter(String address, ClientResponse.Busy rejection) {
        RateLimitedReads queue = dispatcher.rateLimitedReads();
        return queue.addRejected(this, address, rejection)
                ? () -> queue.sendFirst(address)
                : super.retryAfter(address, rejection);
    }

    @Override
    ClientRequest request(long remainingNanos) {
        return new ClientRequest.Read(
                consistency, minIndex, query, toMillis(Math.min(remainingNanos, dispatcher.attemptNanos())), trace());
    }

    @Override
    Optional<ClientResponse.Answer> success(ClientResponse response) {
        return response instanceof ClientResponse.Answer answer ? Optional.of(answer) : Optional.empty();
    }

    @Override
    boolean needsLeader() {
        return consistency == ReadConsistency.LINEARIZABLE || consistency == ReadConsistency.LEASE;
    }

    @Override
    boolean isRepeatable() {
        return true;
    }

    @Override
    long attemptTimeoutNanos() {
        return isOnShortcut() ? Math.min(OwnNode.HEDGE_NANOS, timeoutNanos / 4) : dispatcher.attemptNanos();
    }

    @Override
    void sent(CompletableFuture<ClientResponse> response) {
        hasReport = false;
        if (response instanceof ProgressFuture running) {
            running.onProgress(() -> {
                reportedNanos = dispatcher.nanoTime();
                hasReport = true;
            });
        }
    }

    @Override
    long progressNanos(long sinceNanos) {
        return hasReport ? reportedNanos : sinceNanos;
    }

    @Override
    boolean hasFixedTimeout() {
        return true;
    }

    /** A query that is running has its read index, so its result is valid under any later leader. */
    @Override
    void leave(String silent, String successor) {
        if (!hasReport) {
            super.leave(silent, successor);
        }
    }

    static long toMillis(long nanos) {
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos));
    }
}
