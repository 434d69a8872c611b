package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lets one call of a client stand for a batch of reads at the client's own node. The call retries and times out for all
 * of them. It counts as one read against the client's limit, and each further read is {@linkplain #tryCharge charged}
 * here. Thread-safe.
 */
public final class BatchCalls {
    private static final byte[] NO_QUERY = new byte[0];

    private final Dispatcher dispatcher;
    private final CallRoom room;

    /** @param client knows only its own node */
    public BatchCalls(RaftClient client) {
        dispatcher = Dispatcher.of(client);
        room = dispatcher.room(CallRoom.Kind.READ);
    }

    /** The clock of the timeouts. */
    public long nanoTime() {
        return dispatcher.nanoTime();
    }

    /**
     * Starts a call, whose future completes on the client's executor.
     *
     * @param startNanos the start of its timeout
     * @param node sends each attempt
     * @param onFailure is told of a failure before the future, in the client's loop, and perhaps twice
     */
    public CompletableFuture<ClientResponse.Answer> submit(
            ReadConsistency consistency,
            long minIndex,
            long startNanos,
            long timeoutNanos,
            Function<ClientRequest.Read, CompletableFuture<ClientResponse>> node,
            Consumer<Throwable> onFailure) {
        return dispatcher.submit(new ReadCall(dispatcher, consistency, minIndex, NO_QUERY, startNanos, timeoutNanos) {
            @Override
            CompletableFuture<ClientResponse> submitTo(RaftService service, ClientRequest request) {
                return node.apply((ClientRequest.Read) request);
            }

            /** Removes the hint to the leader, because another server can't run a function of this process. */
            @Override
            ClientResponse interpret(String address, ClientResponse response) {
                return response instanceof ClientResponse.NotLeader
                        ? new ClientResponse.NotLeader(Optional.empty())
                        : response;
            }

            @Override
            void deliver(ClientResponse.Answer answer, RequestException failure) {
                if (failure != null) {
                    onFailure.accept(failure);
                }
                super.deliver(answer, failure);
            }
        });
    }

    /** Counts one more read, unless the client is at its limit. */
    public boolean tryCharge() {
        if (room.enter(0)) {
            return true;
        }
        release();
        return false;
    }

    /** Undoes a successful {@link #tryCharge}. */
    public void release() {
        room.leave(0);
    }

    /** Runs a task on the client's executor, or here if that rejects it. */
    public void complete(Runnable completion) {
        dispatcher.complete(completion);
    }

    /** The failure of a call for one of its reads. Each gets its own, since applications add suppressed exceptions. */
    public static Throwable copyOf(Throwable failure) {
        if (!(failure instanceof NotAppliedException unserved)) {
            return failure;
        }
        String message = unserved.getMessage();
        return Dispatcher.because(
                unserved instanceof BusyException ? new BusyException(message) : new NotAppliedException(message),
                unserved.reason());
    }
}
