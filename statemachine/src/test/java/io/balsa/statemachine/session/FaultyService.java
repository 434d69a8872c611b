package io.balsa.statemachine.session;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Result;
import java.io.UncheckedIOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** A server with a connection whose faults the test controls. */
final class FaultyService implements RaftService {
    private final RaftService server;
    private final AtomicInteger lostReplies = new AtomicInteger();
    private final AtomicInteger lostAnswers = new AtomicInteger();
    private volatile boolean unreachable;
    private volatile boolean silent;
    private volatile Function<Command, Error.Code> refusal = command -> Error.Code.UNSPECIFIED;
    private final Queue<ClientResponse> oldAnswers = new ConcurrentLinkedQueue<>();
    private final AtomicInteger proposals = new AtomicInteger();

    FaultyService(RaftService server) {
        this.server = server;
    }

    /** The next commands are executed, but their answers are lost. */
    void loseReplies(int count) {
        lostReplies.set(count);
    }

    /** The answers to the next reads are lost. */
    void loseAnswersToReads(int count) {
        lostAnswers.set(count);
    }

    /** The next read gets this answer, as from a server that is behind. */
    void answerTheNextReadAsOnce(ClientResponse answer) {
        oldAnswers.add(answer);
    }

    /** All requests fail at once. */
    void unreachable(boolean value) {
        unreachable = value;
    }

    /** All requests are lost without a failure. */
    void silent(boolean value) {
        silent = value;
    }

    /** The number of commands that were sent, with repetitions. */
    int proposals() {
        return proposals.get();
    }

    /** The next commands get a refusal without reaching the state machine. */
    void refuse(Function<Command, Error.Code> refusals) {
        refusal = refusals;
    }

    private Error.Code refusalOf(ClientRequest request) {
        try {
            return request instanceof ClientRequest.Propose propose
                    ? refusal.apply(Command.parseFrom(propose.command()))
                    : Error.Code.UNSPECIFIED;
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (request instanceof ClientRequest.Propose) {
            proposals.incrementAndGet();
        }
        if (unreachable) {
            return CompletableFuture.completedFuture(new ClientResponse.Unavailable("the test says so"));
        }
        if (silent) {
            return new CompletableFuture<>();
        }
        if (request instanceof ClientRequest.Read && !oldAnswers.isEmpty()) {
            return CompletableFuture.completedFuture(oldAnswers.remove());
        }
        Error.Code refused = refusalOf(request);
        if (refused != Error.Code.UNSPECIFIED) {
            Result result = Result.newBuilder()
                    .setError(Error.newBuilder().setCode(refused))
                    .build();
            return CompletableFuture.completedFuture(new ClientResponse.Applied(1, result.toByteArray()));
        }
        return server.submit(request).thenApply(answer -> pass(request, answer));
    }

    private ClientResponse pass(ClientRequest request, ClientResponse answer) {
        if (request instanceof ClientRequest.Propose && takeOne(lostReplies)) {
            return new ClientResponse.Unknown("the test lost the reply");
        }
        if (request instanceof ClientRequest.Read && takeOne(lostAnswers)) {
            return new ClientResponse.Unavailable("the test lost the answer");
        }
        return answer;
    }

    private static boolean takeOne(AtomicInteger counter) {
        return counter.getAndUpdate(count -> Math.max(0, count - 1)) > 0;
    }
}
