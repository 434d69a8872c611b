package io.balsa.statemachine.session;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.client.builder.RaftClientBuilder;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.proto.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A server whose answers the test gives. Its client uses the clock of the test, and never gives up an attempt. */
final class ManualServer implements Timer {
    private final ManualTimer time;
    private final List<CompletableFuture<ClientResponse>> sent = new ArrayList<>();

    private final List<ReadConsistency> reads = new ArrayList<>();
    private Optional<ClientResponse> rejection = Optional.empty();

    ManualServer(ManualTimer time) {
        this.time = time;
    }

    RaftClient client() {
        return new RaftClientBuilder()
                .service("server:1", request -> {
                    CompletableFuture<ClientResponse> answer = new CompletableFuture<>();
                    sent.add(answer);
                    if (request instanceof ClientRequest.Read read) {
                        reads.add(read.consistency());
                    }
                    rejection.ifPresent(answer::complete);
                    return answer;
                })
                .timer(this)
                .executor(Runnable::run)
                .attemptTimeout(Duration.ofDays(1))
                .build();
    }

    /** The requests so far, in their order. */
    List<CompletableFuture<ClientResponse>> sent() {
        return sent;
    }

    /** The consistency of each read so far. */
    List<ReadConsistency> reads() {
        return reads;
    }

    /** Responds to all requests, including later ones. */
    void rejectAll(ClientResponse response) {
        rejection = Optional.of(response);
        List.copyOf(sent).forEach(request -> request.complete(response));
    }

    void answer(int request, Result.Builder result) {
        sent.get(request)
                .complete(new ClientResponse.Applied(request + 1, result.build().toByteArray()));
    }

    @Override
    public long nanoTime() {
        return time.nanoTime();
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        return time.schedule(delayNanos, task);
    }

    @Override
    public void close() {
        // There is no thread to end.
    }
}
