package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Sends the queries of callers that wait for capacity and for the response. Thread-safe. */
public final class BlockingQueries {
    private final Dispatcher dispatcher;
    private final BlockingCallers callers;

    /** The callers never exceed this limit. Charging it counts the requests that they leave at a silent server. */
    private final CallRoom charged = new CallRoom(BlockingCallers.MAX_CALLS, BlockingCallers.MAX_BYTES);

    public BlockingQueries(RaftClient client) {
        this.dispatcher = Dispatcher.of(client);
        this.callers = new BlockingCallers(dispatcher, "the read was not served: ");
    }

    /** Like {@link RaftClient#read}, but blocks, and throws the failure. It copies the query. */
    public ClientResponse.Answer ask(ReadConsistency consistency, long minIndex, byte[] query, long timeoutNanos) {
        long sinceNanos = dispatcher.nanoTime();
        int bytes = query.length;
        callers.enter(bytes, sinceNanos, timeoutNanos);
        CompletableFuture<ClientResponse.Answer> answer;
        try {
            ReadCall call = new ReadCall(dispatcher, consistency, minIndex, query.clone(), sinceNanos, timeoutNanos);
            call.completeInLoop();
            answer = dispatcher.submit(call, charged);
        } catch (RuntimeException | Error notSubmitted) {
            callers.leave(bytes);
            throw notSubmitted;
        }
        // The query counts until it ends, which may be after an interrupted caller has left.
        var _ = answer.whenComplete((_, _) -> callers.leave(bytes));
        try {
            return answer.get();
        } catch (ExecutionException failure) {
            throw Futures.rethrown(failure);
        } catch (InterruptedException _) {
            dispatcher.giveUp(answer, BlockingCallers.INTERRUPTED);
            Thread.currentThread().interrupt();
            throw callers.failure(BlockingCallers.INTERRUPTED);
        }
    }
}
