package io.balsa.server.limits;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.statemachine.internal.proto.CloseSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A session without the client library, whose threads and timers would limit how many sessions, waiters and arrivals one test can have. */
final class RawSession {
    private static final AtomicLong NONCES = new AtomicLong();

    private final RaftClient client;
    private final long id;
    private final TreeSet<Long> inFlight = new TreeSet<>();
    private long lastSequence;

    private RawSession(RaftClient client, long id) {
        this.client = client;
        this.id = id;
    }

    static CompletableFuture<RawSession> open(RaftClient client, String name) {
        byte[] nonce = ByteBuffer.allocate(16).putLong(NONCES.incrementAndGet()).array();
        OpenSession.Builder open = OpenSession.newBuilder()
                .setTtlMillis(Duration.ofHours(1).toMillis())
                .setClientName(name)
                .setNonce(ByteString.copyFrom(nonce));
        return propose(client, Command.newBuilder().setOpenSession(open))
                .thenApply(result ->
                        new RawSession(client, result.getSessionOpened().getSession()));
    }

    long id() {
        return id;
    }

    /** Sends a command. A result that is an error fails the future. */
    CompletableFuture<Result> send(Command.Builder command) {
        long sequence;
        synchronized (this) {
            sequence = ++lastSequence;
            inFlight.add(sequence);
            command.setSession(id).setSequence(sequence).setAcknowledged(inFlight.first() - 1);
        }
        return propose(client, command).whenComplete((result, failure) -> answered(sequence));
    }

    private synchronized void answered(long sequence) {
        inFlight.remove(sequence);
    }

    CompletableFuture<Result> close() {
        return send(Command.newBuilder().setCloseSession(CloseSession.getDefaultInstance()));
    }

    private static CompletableFuture<Result> propose(RaftClient client, Command.Builder command) {
        byte[] bytes =
                command.setVersion(FormatVersions.neededBy(command)).build().toByteArray();
        return client.propose(bytes, Trial.TIMEOUT, true).thenApply(applied -> {
            try {
                Result result = Result.parseFrom(applied.result());
                if (result.hasError()) {
                    throw new NotAppliedException(result.getError().getMessage());
                }
                return result;
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException(e);
            }
        });
    }
}
