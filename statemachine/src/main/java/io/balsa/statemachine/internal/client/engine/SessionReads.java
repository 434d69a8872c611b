package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.SharedState;
import io.balsa.raft.internal.client.engine.CallQueue;
import io.balsa.raft.internal.client.engine.Dispatcher;
import io.balsa.raft.internal.client.engine.ReadCall;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.NodeStatus;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.RequestChecks;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.GetSession;
import io.balsa.statemachine.internal.proto.KeyState;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.session.InvalidRequestException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;

/**
 * Reads the state of the cluster. Reads need no session at
 * the cluster, so they continue after a lost session. Reads beyond those in flight queue in order.
 *
 * <p>Requests may begin on any thread. The loop owns the state, and completes the futures.
 */
final class SessionReads {
    private static final int MAX_IN_FLIGHT = 4_096;

    private final Engine engine;
    private final Loop loop;
    private final RaftClient client;
    private final Dispatcher dispatcher;
    private final SeenLog seen;
    private final Duration requestTimeout;
    private final boolean localNeverOlder;
    private final Capacity capacity = new Capacity("reads");
    private final CallQueue<Read> queue;
    private int inFlight;

    /** The check of the history that is in flight, or the last one. */
    private CompletableFuture<Long> check = CompletableFuture.completedFuture(0L);

    /**
     * @param localNeverOlder whether a local read waits for a server that has everything that this client has read. Otherwise
     *     the first server answers with what it has
     */
    SessionReads(Engine engine, RaftClient client, boolean localNeverOlder) {
        this.engine = engine;
        this.loop = engine.loop();
        this.client = client;
        this.localNeverOlder = localNeverOlder;
        this.requestTimeout = engine.options().requestTimeout();
        this.dispatcher = engine.dispatcher();
        this.seen = engine.seen();
        this.queue = new CallQueue<>(dispatcher, requestTimeout);
    }

    /**
     * Asks the leader for its generation and log index. If they show another log, {@link SeenLog#history} changes before the future
     * completes.
     *
     * @return the index of the leader
     */
    CompletableFuture<Long> checkHistory(String what) {
        byte[] query = Wire.query(builder -> builder.setGetSession(GetSession.getDefaultInstance()));
        return engine.call(() -> {
            SeenLog.Before before = seen.before();
            return loop.adopt(client.read(ReadConsistency.LINEARIZABLE, 0, query, requestTimeout))
                    .handle((answer, failure) -> {
                        if (failure != null) {
                            throw Failures.ofRead(what, failure);
                        }
                        Answer parsed = Wire.answer(answer.answer(), what);
                        if (!parsed.hasError()) {
                            seen.confirm(parsed.getGeneration(), before);
                        }
                        seen.notBelow(before.index(), answer.appliedIndex(), before);
                        return answer.appliedIndex();
                    });
        });
    }

    /** Checks the history after a sign of another log, unless a check is in flight. A failed check is repeated after the next sign. */
    CompletableFuture<Long> checkHistoryOnce(String what) {
        if (check.isDone()) {
            check = checkHistory(what);
        }
        return check;
    }

    /** Learns from the generation in a response of any server. */
    void noteGeneration(Answer answer, String what) {
        if (isOfOtherGeneration(answer) || !seen.learn(answer.getGeneration())) {
            CompletableFuture<?> unused = checkHistoryOnce(what);
        }
    }

    static boolean isOfOtherGeneration(Answer answer) {
        return answer.getError().getCode() == Error.Code.OTHER_GENERATION;
    }

    /** Asks one server for its status. */
    CompletableFuture<NodeStatus> status(String address) {
        return client.status(address, requestTimeout).handle((status, failure) -> {
            if (failure != null) {
                throw Failures.ofRead("status of " + address, failure);
            }
            return status;
        });
    }

    /** Reads the current state. {@code SESSION} reads see everything that this session has seen. */
    CompletableFuture<Answer> read(
            ReadConsistency consistency, Consumer<Query.Builder> fill, Duration timeout, String what) {
        Query.Builder query = Query.newBuilder();
        fill.accept(query);
        Optional<InvalidRequestException> refusal = RequestChecks.query(what, query);
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        if (consistency == ReadConsistency.LOCAL) {
            query.setMayBeOld(true);
        }
        boolean namesRevision =
                query.getGetKey().getAtRevision() != 0 || query.getListKeys().getAtRevision() != 0;
        Read read = new Read(consistency, Wire.query(query), namesRevision, timeout, what);
        if (!capacity.tryAcquire(read.query.length)) {
            return CompletableFuture.failedFuture(capacity.rejection(what));
        }
        loop.run(read::begin);
        return read.result;
    }

    /** See {@link Engine#getFromOwnNode}. */
    Optional<KeyState> getFromOwnNode(String key) {
        Optional<SharedState> state = dispatcher.sharedState();
        if (state.isEmpty() || engine.options().tracing().isWanted()) {
            return Optional.empty();
        }
        // Before the generation, so that the index of a former one is never recorded for the next.
        LongAccumulator sharedIndex = seen.sharedIndex();
        long minIndex = localNeverOlder ? seen.readIndex() : 0;
        Query.Builder query = Query.newBuilder()
                .setGetKey(GetKey.newBuilder().setKey(key))
                .setMayBeOld(true)
                .setGeneration(seen.generation());
        if (RequestChecks.query("get", query).isPresent()) {
            return Optional.empty();
        }
        // A response names its generation only if the query had another.
        Optional<KeyState> found = state.get()
                .read(Wire.query(query))
                .map(bytes -> Wire.answer(bytes, "get"))
                .filter(answer -> answer.hasKeyState() && answer.getGeneration() == 0)
                .map(Answer::getKeyState)
                .filter(value -> value.getShownRevision() >= minIndex);
        found.ifPresent(value -> sharedIndex.accumulate(value.getShownRevision()));
        return found;
    }

    /** Fails the reads that were not sent, when the client is closed. */
    void end() {
        queue.clear(read -> read.fail(engine.closed(read.what)));
    }

    /** Forgets all reads, which {@link Unfinished} then fails; see {@link Loop#onFailure}. */
    void repair() {
        queue.clear(read -> {});
        check = CompletableFuture.completedFuture(0L);
    }

    /** One read that a server answers at once. */
    private final class Read extends CallQueue.Entry implements Unfinished.Call {
        private final ReadConsistency consistency;
        private final byte[] query;
        private final boolean namesRevision;
        private final Duration timeout;
        private final String what;
        private final Executor caller = engine.options().tracing().here();
        private final CompletableFuture<Answer> result = new CompletableFuture<>();
        private long minIndex;
        private SeenLog.Before before;
        private boolean isSent;
        private boolean isRepeated;
        private boolean hasChangedGeneration;

        Read(ReadConsistency consistency, byte[] query, boolean namesRevision, Duration timeout, String what) {
            this.namesRevision = namesRevision;
            this.consistency = consistency;
            this.query = query;
            this.timeout = timeout;
            this.what = what;
        }

        void begin() {
            engine.unfinished().add(this);
            if (engine.hasEnded()) {
                fail(engine.closed(what));
            } else if (inFlight < MAX_IN_FLIGHT && queue.isEmpty()) {
                send(timeout);
            } else {
                sinceNanos = dispatcher.nanoTime();
                queue.add(this);
            }
        }

        void sendQueued() {
            send(Durations.atLeastOneMilli(requestTimeout.minusNanos(dispatcher.nanoTime() - sinceNanos)));
        }

        private void send(Duration rest) {
            inFlight += isSent ? 0 : 1;
            isSent = true;
            before = seen.before();
            minIndex = consistency == ReadConsistency.SESSION ? seen.index() : 0;
            send(consistency, minIndex, rest);
        }

        private void send(ReadConsistency level, long lowestIndex, Duration rest) {
            byte[] bytes = Wire.inGeneration(query, seen.generation());
            ReadCall call = new ReadCall(dispatcher, level, lowestIndex, bytes, Durations.toNanos(rest));
            call.preferOwnNode();
            caller.execute(() -> loop.when(dispatcher.submitUncharged(call), this::responded));
        }

        private void responded(ClientResponse.Answer answer, Throwable failure) {
            if (result.isDone()) {
                return;
            }
            boolean mayBeOlder = consistency == ReadConsistency.LOCAL && localNeverOlder && !isRepeated;
            if (failure != null) {
                if (minIndex > 0) {
                    // Perhaps it waited for an index of an earlier log.
                    CompletableFuture<?> unused = checkHistoryOnce(what);
                }
                fail(Failures.ofRead(what, failure));
            } else if (mayBeOlder && answer.appliedIndex() < seen.readIndex()) {
                // This server is behind an earlier answer, and later reads must never show an older state.
                isRepeated = true;
                minIndex = seen.readIndex();
                send(ReadConsistency.SESSION, minIndex, requestTimeout);
            } else {
                queue.progressed(dispatcher.nanoTime());
                succeed(answer);
            }
            for (Read next; (next = queue.poll(any -> inFlight < MAX_IN_FLIGHT)) != null; ) {
                next.sendQueued();
            }
        }

        private void succeed(ClientResponse.Answer response) {
            try {
                Answer answer = Wire.answer(response.answer(), what);
                if (isOfOtherGeneration(answer) && !namesRevision && !hasChangedGeneration) {
                    hasChangedGeneration = true;
                    loop.when(checkHistoryOnce(what), (index, failure) -> send(requestTimeout));
                    return;
                }
                Answer valid = accepted(response, answer, consistency, before, what);
                finish();
                result.complete(valid);
            } catch (RequestException rejection) {
                fail(rejection);
            }
        }

        @Override
        protected void timedOut() {
            fail(CallQueue.stuck(what));
        }

        @Override
        public void abandon() {
            fail(Failures.ofRead(what, new NotAppliedException(Engine.REPAIRED)));
        }

        void fail(RequestException failure) {
            finish();
            result.completeExceptionally(failure);
        }

        private void finish() {
            if (engine.unfinished().remove(this)) {
                capacity.release(query.length);
                inFlight -= isSent ? 1 : 0;
            }
        }
    }

    /**
     * Waits until a query has an answer.
     *
     * @param minIndex for {@code SESSION} reads: the lowest log index of the answer
     * @return empty if there was no answer in time
     */
    CompletableFuture<Optional<Answer>> await(
            ReadConsistency consistency, long minIndex, Consumer<Query.Builder> query, Duration timeout, String what) {
        Optional<InvalidRequestException> refusal = RequestChecks.query(what, query);
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        byte[] bytes = Wire.query(query);
        return engine.call(() -> {
            SeenLog.Before before = seen.before();
            return loop.adopt(client.await(
                            consistency,
                            minIndex,
                            Wire.inGeneration(bytes, seen.generation()),
                            Durations.atLeastOneMilli(timeout)))
                    .handle((answer, failure) -> {
                        if (failure != null) {
                            throw Failures.ofRead(what, failure);
                        }
                        return answer.map(
                                there -> accepted(there, Wire.answer(there.answer(), what), consistency, before, what));
                    });
        });
    }

    /** Learns from a response, and throws its error. */
    private Answer accepted(
            ClientResponse.Answer response,
            Answer answer,
            ReadConsistency consistency,
            SeenLog.Before before,
            String what) {
        noteGeneration(answer, what);
        if (!isOfOtherGeneration(answer)) {
            seen.notBelow(
                    consistency == ReadConsistency.LINEARIZABLE ? before.index() : 0, response.appliedIndex(), before);
            seen.read(response.appliedIndex());
        }
        if (answer.hasError()) {
            throw Failures.ofRefusal(what, answer.getError());
        }
        return answer;
    }
}
