package io.balsa.raft.client;

import io.balsa.raft.port.ClientRequest;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.raft.port.Watcher;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads a value for which the state machine may have to wait, once or again and again. */
final class AwaitCall extends Call<Optional<ClientResponse.Answer>> {
    private final ReadConsistency consistency;
    private final long minIndex;
    private final byte[] query;
    private final long graceNanos;
    /** Empty for a call with one answer. */
    private final Optional<Predicate<ClientResponse.Answer>> answers;

    private final Object order = new Object();
    // Written while holding the lock of order, so that no answer of an earlier attempt comes after one of a later
    // attempt.
    private volatile Watcher present = Watcher.NONE;
    private volatile boolean hasAnswers;

    /**
     * @param graceNanos how much longer than the server the client waits, so that the response can arrive
     * @param answers takes all answers but the last; see {@link RaftClient#watch}
     */
    AwaitCall(
            CallContext context,
            ReadConsistency consistency,
            long minIndex,
            byte[] query,
            long timeoutNanos,
            long graceNanos,
            Optional<Predicate<ClientResponse.Answer>> answers) {
        super(
                context,
                answers.isEmpty() ? CallRoom.Kind.WAIT : CallRoom.Kind.WATCH,
                "the read",
                query.length,
                timeoutNanos + graceNanos);
        this.consistency = consistency;
        this.minIndex = minIndex;
        this.query = query;
        this.graceNanos = graceNanos;
        this.answers = answers;
    }

    @Override
    ClientRequest request(long remainingNanos) {
        ClientRequest.Read read = new ClientRequest.Read(
                consistency, minIndex, query, ReadCall.toMillis(Math.max(1, remainingNanos - graceNanos)), trace());
        return answers.isEmpty() ? read : read.watchedBy(nextWatcher(answers.get()));
    }

    /** Each attempt has its own. */
    private Watcher nextWatcher(Predicate<ClientResponse.Answer> taker) {
        Watcher next = new Watcher() {
            @Override
            public boolean take(ClientResponse.Answer answer) {
                synchronized (order) {
                    if (present != this) {
                        return false;
                    }
                    hasAnswers = true;
                    restartTimeout();
                    return taker.test(answer);
                }
            }
        };
        replaceWatcher(next);
        return next;
    }

    private void replaceWatcher(Watcher next) {
        Watcher former;
        synchronized (order) {
            former = present;
            present = next;
        }
        former.end();
    }

    @Override
    void ended() {
        if (answers.isPresent()) {
            replaceWatcher(Watcher.NONE);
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
        return !hasAnswers;
    }
}
