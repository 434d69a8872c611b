package io.balsa.raft.internal.group.replica;

import io.balsa.raft.Queryable;
import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.Timer;
import io.balsa.raft.internal.group.reads.FunctionReads;
import io.balsa.raft.internal.health.HealthReport;
import io.balsa.raft.internal.health.NextLeader;
import io.balsa.raft.internal.port.ClientIdentity;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.ProgressFuture;
import io.balsa.raft.internal.port.RaftService;
import io.balsa.raft.internal.port.Responses;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** Serves the queries that clients send as bytes: those for a {@link Queryable}, and the question whether the group has sessions. Thread-safe. */
public final class GroupQueries<M> implements RaftService {
    private static final byte[] EMPTY = new byte[0];

    /** How long a query may hold its place while it waits for an index, which may never come. The client then asks again. */
    private static final long MAX_CATCH_UP_MILLIS = 5_000;

    private final RaftService next;
    private final FunctionReads<M> reads;
    private final RunningQueries running;
    private final Replica<M> replica;
    private final int maxQueryBytes;
    private final Timer timer;

    /** @param visibleIndex the last entry that the query may have seen, if that is beyond what the node has applied */
    record Result(byte[] bytes, long visibleIndex) {}

    public GroupQueries(
            RaftService next,
            FunctionReads<M> reads,
            RunningQueries running,
            Replica<M> replica,
            int maxQueryBytes,
            Timer timer) {
        this.next = next;
        this.reads = reads;
        this.running = running;
        this.replica = replica;
        this.maxQueryBytes = maxQueryBytes;
        this.timer = timer;
    }

    @Override
    public CompletableFuture<RaftService> forClient(ClientIdentity client) {
        return CompletableFuture.completedFuture(client.isMember() ? this : new ForOutsider());
    }

    /** For a client that has not shown the certificate of a member. */
    private final class ForOutsider implements RaftService {
        @Override
        public CompletableFuture<ClientResponse> submit(ClientRequest request) {
            if (request instanceof ClientRequest.Propose command) {
                return next.submit(withoutPrivilege(command));
            }
            return request instanceof ClientRequest.Read
                            || request instanceof ClientRequest.Status
                            || HealthReport.isRequest(request)
                            || NextLeader.isRequest(request)
                    ? GroupQueries.this.submit(request)
                    : CompletableFuture.completedFuture(
                            new ClientResponse.Denied(
                                    "a client certificate permits only commands and queries; use one that is valid for servers, as those of the members are"));
        }

        @Override
        public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
            return next.submitAll(commands.stream().map(this::withoutPrivilege).toList(), responses);
        }

        /** Upkeep is exempt from backpressure. Only a state machine with sessions of its own has any. */
        private ClientRequest.Propose withoutPrivilege(ClientRequest.Propose command) {
            return command.isUpkeep() && !replica.hasOwnQueries()
                    ? command.with(command.command(), false, command.trace())
                    : command;
        }
    }

    @Override
    public IntConsumer submitAll(List<ClientRequest.Propose> commands, Responses responses) {
        return next.submitAll(commands, responses);
    }

    @Override
    public CompletableFuture<ClientResponse> submit(ClientRequest request) {
        if (!(request instanceof ClientRequest.Read read)) {
            return next.submit(request);
        }
        if (read.query().length > maxQueryBytes || (replica.hasOwnQueries() && read.isWatched())) {
            return next.submit(request);
        }
        ProgressFuture response = new ProgressFuture();
        Supplier<RunningQuery> start = () -> new RunningQuery(response, timer);
        CompletableFuture<ClientResponse> served = replica.hasOwnQueries()
                ? running.reporting(read.query(), start, () -> next.submit(read))
                : serve(read, state -> ask(replica.servantOf(state), read.query(), start));
        CompletableFuture<?> unused =
                served.whenComplete((result, failure) -> Futures.complete(response, result, failure));
        return response;
    }

    private static byte[] ask(Object state, byte[] query, Supplier<RunningQuery> start) {
        if (!(state instanceof Queryable queryable)) {
            throw new UnsupportedOperationException(
                    state.getClass().getSimpleName() + " takes no queries of clients; let it implement Queryable");
        }
        RunningQuery running = start.get();
        try {
            byte[] answer = queryable.query(query.clone());
            // A copy, because later commands may change the state's own array while it is being sent.
            return answer == null ? EMPTY : answer.clone();
        } catch (Exception | OutOfMemoryError rejection) {
            // A query that asks for a huge array must not halt each member that the client tries.
            throw new CompletionException(rejection);
        } finally {
            running.finish();
        }
    }

    private CompletableFuture<ClientResponse> serve(ClientRequest.Read read, Function<M, byte[]> function) {
        long timeoutMillis = read.consistency() == ReadConsistency.SESSION
                ? Math.min(read.timeoutMillis(), MAX_CATCH_UP_MILLIS)
                : read.timeoutMillis();
        // Without a leader, a restarted node does not replay up to the index that its store has, and has already named.
        long minIndex = read.minIndex() <= replica.openedIndex() ? 0 : read.minIndex();
        CompletableFuture<ClientResponse> ofNode = new CompletableFuture<>();
        Function<M, Result> indexed = state -> new Result(function.apply(state), replica.visibleIndex());
        CompletableFuture<Result> result = reads.readForConnection(
                new ClientRequest.Read(read.consistency(), minIndex, EMPTY, timeoutMillis, read.trace()),
                replica.watched(indexed),
                served -> served.bytes().length,
                ofNode::complete);
        return result.handle((served, failure) -> {
            ClientResponse response = ofNode.getNow(new ClientResponse.Unavailable("the read failed: " + failure));
            if (!(response instanceof ClientResponse.Answer answer)) {
                return response;
            }
            Throwable cause = Futures.unwrap(failure);
            if (cause instanceof NotAppliedException unserved) {
                return unserved instanceof BusyException
                        ? new ClientResponse.Busy(unserved.getMessage())
                        : new ClientResponse.Unavailable(unserved.getMessage());
            }
            return cause == null
                    ? new ClientResponse.Answer(Math.max(answer.appliedIndex(), served.visibleIndex()), served.bytes())
                    : new ClientResponse.Invalid("the state rejected the query: " + cause);
        });
    }
}
