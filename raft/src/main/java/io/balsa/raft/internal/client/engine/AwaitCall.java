package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.port.ClientRequest;
import io.balsa.raft.internal.port.Watcher;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** Reads a value for which the state machine may have to wait, once or again and again. */
public final class AwaitCall extends Call<Optional<ClientResponse.Answer>> {
    private final ReadConsistency consistency;
    private final long minIndex;
    private final byte[] query;

    /** How much longer than the server the client waits, so that the response can arrive. */
    private final long graceNanos;
    /** Empty for a call with one answer. */
    private final Optional<Predicate<ClientResponse.Answer>> answers;

    /** Of the last attempt; null before the first. */
    private Attempt current;

    /** When the last answer came. Written by the thread that brings it. */
    private volatile long answeredNanos;

    /** Passes on the answers to one attempt. Either it gets its first answer or the call goes on without it, so no answer comes twice. */
    private final class Attempt extends Watcher {
        private final AtomicReference<Boolean> hasAnswers = new AtomicReference<>();
        private volatile boolean isOver;

        @Override
        public boolean take(ClientResponse.Answer answer) {
            answeredNanos = dispatcher.nanoTime();
            hasAnswers.compareAndSet(null, true);
            return hasAnswers.get() && !isOver && answers.orElseThrow().test(answer);
        }

        /** Takes no more answers, and returns whether it has had any. */
        boolean retire() {
            isOver = true;
            hasAnswers.compareAndSet(null, false);
            return hasAnswers.get();
        }
    }

    /**
     * @param answers takes all answers but the last; see {@link RaftClient#watch}
     */
    public AwaitCall(
            Dispatcher dispatcher,
            ReadConsistency consistency,
            long minIndex,
            byte[] query,
            long timeoutNanos,
            Optional<Predicate<ClientResponse.Answer>> answers) {
        super(
                dispatcher,
                answers.isEmpty() ? CallRoom.Kind.WAIT : CallRoom.Kind.WATCH,
                "the read",
                query.length,
                timeoutNanos + dispatcher.attemptNanos());
        this.consistency = consistency;
        this.minIndex = minIndex;
        this.query = query;
        this.graceNanos = dispatcher.attemptNanos();
        this.answers = answers;
    }

    @Override
    ClientRequest request(long remainingNanos) {
        ClientRequest.Read read = new ClientRequest.Read(
                consistency, minIndex, query, ReadCall.toMillis(Math.max(1, remainingNanos - graceNanos)), trace());
        if (answers.isEmpty()) {
            return read;
        }
        Attempt former = current;
        // First, since the former server may respond at once. That ends the call, which must then end the new attempt
        // too.
        current = new Attempt();
        stop(former);
        return read.watchedBy(current);
    }

    @Override
    long progressNanos(long sinceNanos) {
        return current != null && Boolean.TRUE.equals(current.hasAnswers.get()) ? answeredNanos : sinceNanos;
    }

    @Override
    void ended() {
        stop(current);
    }

    private void stop(Attempt attempt) {
        if (attempt != null) {
            attempt.retire();
            attempt.end();
        }
    }

    @Override
    Optional<Optional<ClientResponse.Answer>> success(ClientResponse response) {
        if (response instanceof ClientResponse.Answer answer) {
            return Optional.of(Optional.of(answer));
        }
        return response instanceof ClientResponse.ReadTimedOut ? Optional.of(Optional.empty()) : Optional.empty();
    }

    @Override
    boolean needsLeader() {
        return consistency == ReadConsistency.LINEARIZABLE || consistency == ReadConsistency.LEASE;
    }

    /** After an answer the query is outdated: the same answers would come again. */
    @Override
    boolean isRepeatable() {
        return current == null || !current.retire();
    }
}
