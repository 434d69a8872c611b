package io.balsa.statemachine.client.engine;

import io.balsa.raft.client.Durations;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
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
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Reads the state of the cluster, and stores the highest log index that the application has seen. Reads need no session at
 * the cluster, so they continue after a lost session. Reads beyond those in flight queue in order.
 *
 * <p>Requests may begin on any thread. The loop owns the state, and completes the futures.
 */
final class SessionReads {
    private static final int MAX_IN_FLIGHT = 4_096;

    private final Engine engine;
    private final Loop loop;
    private final RaftClient client;
    private final Duration requestTimeout;
    private final boolean localNeverOlder;
    private final Capacity capacity = new Capacity("reads");
    private final CallQueue<Read> queue;
    private int inFlight;
    private boolean isChecking;
    private long readIndex;
    // Written only by the loop.
    private volatile long seenIndex;
    private volatile int history;

    /** What the client had seen when it sent a request. */
    record Before(int history, long seenIndex) {}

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
        this.queue = engine.newQueue();
    }

    /** The highest log index of all answers. */
    long seenIndex() {
        return seenIndex;
    }

    /** Reports the log index of an answer. */
    void seen(long index) {
        if (index > seenIndex) {
            seenIndex = index;
        }
    }

    /** Called before a request is sent, for {@link #applied}. */
    Before before() {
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
    private void notBelow(long lowest, long index, Before before) {
        // If another answer has shown it already, the indexes seen since then are valid.
        if (index < lowest && history == before.history()) {
            readIndex = 0;
            seenIndex = 0;
            history = before.history() + 1;
        }
        seen(index);
    }

    /** Changes when earlier log indexes become invalid. */
    int history() {
        return history;
    }

    /**
     * Asks the leader for its log index. If it is lower than one that was seen, {@link #history} changes before the future
     * completes.
     *
     * @return the index of the leader
     */
    CompletableFuture<Long> checkHistory(String what) {
        byte[] query = Wire.query(builder -> builder.setGetSession(GetSession.getDefaultInstance()));
        return engine.call(() -> {
            Before before = before();
            return loop.adopt(client.read(ReadConsistency.LINEARIZABLE, 0, query, requestTimeout))
                    .handle((answer, failure) -> {
                        if (failure != null) {
                            throw Failures.ofRead(what, failure);
                        }
                        notBelow(before.seenIndex(), answer.appliedIndex(), before);
                        return answer.appliedIndex();
                    });
        });
    }

    /** After a read that no server could answer in time: perhaps it waited for an index of an earlier log. */
    private void checkHistoryOnce(String what) {
        if (!isChecking) {
            isChecking = true;
            // A failed check is repeated after the next read that fails.
            loop.when(checkHistory(what), (checked, failure) -> isChecking = false);
        }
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
        Read read = new Read(consistency, Wire.query(query), timeout, what);
        if (!capacity.tryAcquire(read.query.length)) {
            return CompletableFuture.failedFuture(capacity.rejection(what));
        }
        loop.run(read::begin);
        return read.result;
    }

    /** Fails the reads that were not sent, when the client is closed. */
    void end() {
        queue.drain(read -> true, read -> read.fail(engine.closed(read.what)));
    }

    /** One read that a server answers at once. */
    private final class Read extends CallQueue.Entry {
        private final ReadConsistency consistency;
        private final byte[] query;
        private final Duration timeout;
        private final String what;
        private final Executor caller = engine.options().tracing().here();
        private final CompletableFuture<Answer> result = new CompletableFuture<>();
        private long minIndex;
        private Before before;
        private boolean isRepeated;

        Read(ReadConsistency consistency, byte[] query, Duration timeout, String what) {
            this.consistency = consistency;
            this.query = query;
            this.timeout = timeout;
            this.what = what;
        }

        void begin() {
            if (engine.hasEnded()) {
                fail(engine.closed(what));
            } else if (inFlight < MAX_IN_FLIGHT && queue.isEmpty()) {
                send(timeout);
            } else {
                sinceNanos = engine.runtime().nanoTime();
                queue.add(this);
            }
        }

        void sendQueued() {
            send(Durations.atLeastOneMilli(
                    requestTimeout.minusNanos(engine.runtime().nanoTime() - sinceNanos)));
        }

        private void send(Duration rest) {
            inFlight++;
            before = before();
            minIndex = consistency == ReadConsistency.SESSION ? seenIndex : 0;
            caller.execute(() -> loop.when(client.read(consistency, minIndex, query, rest), this::responded));
        }

        private void responded(ClientResponse.Answer answer, Throwable failure) {
            boolean mayBeOlder = consistency == ReadConsistency.LOCAL && localNeverOlder && !isRepeated;
            if (failure == null && mayBeOlder && answer.appliedIndex() < readIndex) {
                // This server is behind an earlier answer, and later reads must never show an older state.
                isRepeated = true;
                loop.when(client.read(ReadConsistency.SESSION, readIndex, query, requestTimeout), this::responded);
                return;
            }
            inFlight--;
            if (failure == null) {
                queue.progressed();
                succeed(answer);
            } else {
                if (minIndex > 0) {
                    checkHistoryOnce(what);
                }
                fail(Failures.ofRead(what, failure));
            }
            queue.drain(next -> inFlight < MAX_IN_FLIGHT, Read::sendQueued);
        }

        private void succeed(ClientResponse.Answer answer) {
            note(answer, consistency, before);
            try {
                Answer parsed = parsed(answer, what);
                capacity.release(query.length);
                result.complete(parsed);
            } catch (RequestException rejection) {
                fail(rejection);
            }
        }

        @Override
        void timedOut() {
            fail(CallQueue.stuck(what));
        }

        void fail(RequestException failure) {
            capacity.release(query.length);
            result.completeExceptionally(failure);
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
            Before before = before();
            return loop.adopt(client.await(consistency, minIndex, bytes, Durations.atLeastOneMilli(timeout)))
                    .handle((answer, failure) -> {
                        if (failure != null) {
                            throw Failures.ofRead(what, failure);
                        }
                        answer.ifPresent(there -> note(there, consistency, before));
                        return answer.map(there -> parsed(there, what));
                    });
        });
    }

    /** Reports the log index of a response to a {@link ParkedQuery}. */
    void sawParked(long index) {
        seen(index);
        readIndex = Math.max(readIndex, index);
    }

    private void note(ClientResponse.Answer answer, ReadConsistency consistency, Before before) {
        notBelow(consistency == ReadConsistency.LINEARIZABLE ? before.seenIndex() : 0, answer.appliedIndex(), before);
        readIndex = Math.max(readIndex, answer.appliedIndex());
    }

    private static Answer parsed(ClientResponse.Answer answer, String what) {
        Answer parsed = Wire.answer(answer.answer(), what);
        if (parsed.hasError()) {
            throw Failures.ofRefusal(what, parsed.getError());
        }
        return parsed;
    }
}
