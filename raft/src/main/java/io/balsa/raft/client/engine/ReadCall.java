package io.balsa.raft.client.engine;

import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reads a value that the state machine can return at once. */
public final class ReadCall extends Call<ClientResponse.Answer> {
    private final ReadConsistency consistency;
    private final long minIndex;
    private final byte[] query;

    public ReadCall(
            Dispatcher dispatcher, ReadConsistency consistency, long minIndex, byte[] query, long timeoutNanos) {
        super(dispatcher, CallRoom.Kind.READ, "the read", query.length, timeoutNanos);
        this.consistency = consistency;
        this.minIndex = minIndex;
        this.query = query;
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
        return dispatcher.attemptNanos();
    }

    static long toMillis(long nanos) {
        return Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos));
    }
}
