package io.balsa.statemachine.client.engine;

import io.balsa.raft.client.Durations;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.client.wire.Failures;
import io.balsa.statemachine.client.wire.RequestChecks;
import io.balsa.statemachine.client.wire.Wire;
import io.balsa.statemachine.proto.Answer;
import io.balsa.statemachine.proto.GetSession;
import io.balsa.statemachine.proto.Query;
import io.balsa.statemachine.session.InvalidRequestException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads the state of the cluster, and stores the highest log index that the application has seen. Reads need no session at
 * the cluster, so they continue after a lost session. Thread-safe.
 */
public final class SessionReads {
    private final RaftClient client;
    private final Duration requestTimeout;
    private final boolean localNeverOlder;
    private final AtomicBoolean isChecking = new AtomicBoolean();
    // Written under the lock of this object.
    private volatile long seenIndex;
    private volatile long readIndex;
    private volatile int history;

    /** What the client had seen when it sent a request. */
    record Before(int history, long seenIndex) {}

    /**
     * @param localNeverOlder whether a local read waits for a server that has everything that this client has read. Otherwise
     *     the first server answers with what it has
     */
    public SessionReads(RaftClient client, Duration requestTimeout, boolean localNeverOlder) {
        this.client = client;
        this.localNeverOlder = localNeverOlder;
        this.requestTimeout = requestTimeout;
    }

    /** The highest log index of all answers. */
    public long seenIndex() {
        return seenIndex;
    }

    /** Reports the log index of an answer. */
    synchronized void seen(long index) {
        seenIndex = Math.max(seenIndex, index);
    }

    /** Called before a request is sent, for {@link #applied}. */
    synchronized Before before() {
        return new Before(history, seenIndex);
    }

    /**
     * Reports the log index of a command that was applied for the first time. It must be higher than all indexes that were
     * seen before the command was sent. If it is not, the cluster was set up again or restored from a backup, and earlier
     * indexes are invalid.
     */
    void applied(long index, Before before) {
        notBelow(before.seenIndex() + 1, index, before);
    }

    /** The sender of a request knows that its answer can't have an index below the lowest one, unless the log began anew. */
    private synchronized void notBelow(long lowest, long index, Before before) {
        // If another answer has shown it already, the indexes seen since then are valid.
        if (index < lowest && history == before.history()) {
            readIndex = 0;
            seenIndex = 0;
            history++;
        }
        seen(index);
    }

    /** Changes when earlier log indexes become invalid. */
    public int history() {
        return history;
    }

    /**
     * Asks the leader for its log index. If it is lower than one that was seen, {@link #history} changes before the future
     * completes.
     *
     * @return the index of the leader
     */
    public CompletableFuture<Long> checkHistory(String what) {
        Before before = before();
        byte[] query = Wire.query(builder -> builder.setGetSession(GetSession.getDefaultInstance()));
        return client.read(ReadConsistency.LINEARIZABLE, 0, query, requestTimeout)
                .handle((answer, failure) -> {
                    if (failure != null) {
                        throw Failures.ofRead(what, failure);
                    }
                    notBelow(before.seenIndex(), answer.appliedIndex(), before);
                    return answer.appliedIndex();
                });
    }

    /** After a read that no server could answer in time: perhaps it waited for an index of an earlier log. */
    // A failed check is repeated after the next read that fails.
    @SuppressWarnings("FutureReturnValueIgnored")
    private void checkHistoryOnce(String what) {
        if (isChecking.compareAndSet(false, true)) {
            checkHistory(what).whenComplete((checked, failure) -> isChecking.set(false));
        }
    }

    /** Asks one server for its status. */
    public CompletableFuture<NodeStatus> status(String address) {
        return client.status(address, requestTimeout).handle((status, failure) -> {
            if (failure != null) {
                throw Failures.ofRead("status of " + address, failure);
            }
            return status;
        });
    }

    /** Reads the present state. {@code SESSION} reads see everything that this session has seen. */
    public CompletableFuture<Answer> read(ReadConsistency consistency, Consumer<Query.Builder> query, String what) {
        return read(consistency, query, requestTimeout, what);
    }

    /** Like the other {@code read}, with its own timeout. */
    public CompletableFuture<Answer> read(
            ReadConsistency consistency, Consumer<Query.Builder> query, Duration timeout, String what) {
        Optional<InvalidRequestException> refusal = RequestChecks.query(what, query);
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        byte[] bytes = Wire.query(
                consistency == ReadConsistency.LOCAL ? query.andThen(builder -> builder.setMayBeOld(true)) : query);
        long minIndex = consistency == ReadConsistency.SESSION ? seenIndex : 0;
        Before before = before();
        CompletableFuture<ClientResponse.Answer> answered = client.read(consistency, minIndex, bytes, timeout);
        if (consistency == ReadConsistency.LOCAL && localNeverOlder) {
            answered = answered.thenCompose(answer -> neverBackwards(answer, bytes));
        }
        return answered.handle((answer, failure) -> {
            if (failure != null) {
                if (minIndex > 0) {
                    checkHistoryOnce(what);
                }
                throw Failures.ofRead(what, failure);
            }
            return parsed(answer, consistency, before, what);
        });
    }

    /**
     * Waits until a query has an answer.
     *
     * @param minIndex for {@code SESSION} reads: the lowest log index of the answer
     * @return empty if there was no answer in time
     */
    public CompletableFuture<Optional<Answer>> await(
            ReadConsistency consistency, long minIndex, Consumer<Query.Builder> query, Duration timeout, String what) {
        Optional<InvalidRequestException> refusal = RequestChecks.query(what, query);
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        Before before = before();
        return client.await(consistency, minIndex, Wire.query(query), Durations.atLeastOneMilli(timeout))
                .handle((answer, failure) -> {
                    if (failure != null) {
                        throw Failures.ofRead(what, failure);
                    }
                    return answer.map(there -> parsed(there, consistency, before, what));
                });
    }

    /**
     * Waits for the answers to a query that the server keeps; see {@link RaftClient#watch}. To end it early, cancel or complete the future.
     *
     * @param minIndex the lowest log index of the answers
     * @param answers takes the answers before the last one, for {@link #read(ClientResponse.Answer, String)}
     * @return the last answer; empty if there was none for a time
     */
    // The future that is returned ends with the call.
    @SuppressWarnings("FutureReturnValueIgnored")
    public CompletableFuture<Optional<Answer>> watch(
            long minIndex,
            Consumer<Query.Builder> query,
            Duration timeout,
            String what,
            Predicate<ClientResponse.Answer> answers) {
        Optional<InvalidRequestException> refusal = RequestChecks.query(what, query);
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        CompletableFuture<Optional<ClientResponse.Answer>> call =
                client.watch(ReadConsistency.SESSION, minIndex, Wire.query(query), timeout, answers);
        CompletableFuture<Optional<Answer>> last = call.handle((answer, failure) -> {
            if (failure != null) {
                throw Failures.ofRead(what, failure);
            }
            return answer.map(there -> read(there, what));
        });
        last.whenComplete((answer, failure) -> {
            if (!call.isDone()) {
                client.giveUp(call, "the watch has ended");
            }
        });
        return last;
    }

    /** Reads an answer to a watch, and notes its log index. */
    public Answer read(ClientResponse.Answer answer, String what) {
        return parsed(answer, ReadConsistency.SESSION, before(), what);
    }

    private Answer parsed(ClientResponse.Answer answer, ReadConsistency consistency, Before before, String what) {
        synchronized (this) {
            notBelow(
                    consistency == ReadConsistency.LINEARIZABLE ? before.seenIndex() : 0,
                    answer.appliedIndex(),
                    before);
            readIndex = Math.max(readIndex, answer.appliedIndex());
        }
        Answer parsed = Wire.answer(answer.answer(), what);
        if (parsed.hasError()) {
            throw Failures.ofRefusal(what, parsed.getError());
        }
        return parsed;
    }

    /** Repeats a local read if this server is behind an earlier answer, so that later reads never show an older state. */
    private CompletableFuture<ClientResponse.Answer> neverBackwards(ClientResponse.Answer answer, byte[] query) {
        long before = readIndex;
        return answer.appliedIndex() >= before
                ? CompletableFuture.completedFuture(answer)
                : client.read(ReadConsistency.SESSION, before, query, requestTimeout);
    }
}
