package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.loop.Loop;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.OlderServerException;
import io.balsa.statemachine.internal.client.wire.RequestChecks;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.session.InvalidRequestException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A query that a server keeps until there is news. A watch gets any number of responses; a wait is a watch that ends at its first.
 *
 * <p>Until its first response, the query is sent again after each timeout and transient failure. After that its cursor is outdated. So it ends
 * instead, and its owner parks the next one. Its state belongs to the {@link Loop}, except for the volatile fields.
 */
// The continuations only enqueue tasks.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ParkedQuery {
    private static final Log LOG = Log.of(ParkedQuery.class);

    /** A server that has not acknowledged a watch in this time loses it to another. */
    private static final long ACKNOWLEDGEMENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a server keeps an idle watch, which is the most that it allows. {@link ParkedQueries} checks on it. */
    private static final long IDLE_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final long UNCHANGED_NANOS = TimeUnit.SECONDS.toNanos(18);

    /** In this time a server usually finds its leader. */
    private static final long WAIT_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** What a watch adds to a wait. None of the methods may block. */
    public interface Follower {
        /**
         * Is offered each response after which others follow, in their order, on a thread of the network or the node.
         *
         * @return delivers it, and runs in the loop; empty to end the query, so that no later response is offered
         */
        Optional<Runnable> offer(ClientResponse.Answer response);

        /** The leader has confirmed that there was no other change at this time of the client's clock. */
        void unchangedAt(long nanos);

        /** The cursor is from a former log. The follower cancels the query, and starts over. */
        void logReplaced();
    }

    private final Engine engine;
    private final RaftClient client;
    private final String what;
    private final long minIndex;
    private final CompletableFuture<Optional<Answer>> result = new CompletableFuture<>();
    private final int history;
    private final long startNanos;
    private byte[] query;

    /** Null for a wait. */
    private Follower follower;

    private Executor trace = Runnable::run;
    private long pollNanos = IDLE_NANOS;
    private long totalNanos = Long.MAX_VALUE;

    /** Null between two requests. */
    private CompletableFuture<Optional<ClientResponse.Answer>> call;

    /** Its last turn in the queue of retries; null before the first failure. */
    private CompletableFuture<Void> retryTurn;

    private ReadConsistency consistencyAtLeader = ReadConsistency.LINEARIZABLE;
    private boolean wantsLeader;
    private boolean isAtLeader;
    private long sentNanos;
    private long unchangedNanos;

    private volatile boolean hasResponses;
    private volatile boolean isRejecting;
    private volatile long heardNanos;

    /** @param minIndex the lowest log index of a response */
    ParkedQuery(Engine engine, RaftClient client, String what, long minIndex) {
        this.engine = engine;
        this.client = client;
        this.what = what;
        this.minIndex = minIndex;
        this.history = engine.history();
        this.startNanos = engine.runtime().nanoTime();
        this.unchangedNanos = startNanos;
    }

    /**
     * Lets the leader park this query without a round of heartbeats. For a query that any state from the lowest index on can serve, such as one for the
     * outcome of the caller's own command. The index of the response is checked, so nothing relies on the lease's clock. Call it before {@link #await}.
     */
    public ParkedQuery byLease() {
        consistencyAtLeader = ReadConsistency.LEASE;
        return this;
    }

    /**
     * Waits for one response of the leader, which knows a change first. From any thread.
     *
     * @param poll the query is sent again after this time, since a leader without a quorum hears of no change
     * @return completed in the loop; empty after the total time. Cancel it to end the wait
     */
    public CompletableFuture<Optional<Answer>> await(Consumer<Query.Builder> fill, Duration poll, Duration total) {
        wantsLeader = true;
        pollNanos = Durations.toNanos(poll);
        totalNanos = Durations.toNanos(total);
        trace = engine.options().tracing().here();
        return start(fill);
    }

    /**
     * Follows the responses of any server. From any thread.
     *
     * @return the last response; empty if the server has forgotten the query. Cancel it to end the watch
     */
    public CompletableFuture<Optional<Answer>> watch(
            Consumer<Query.Builder> fill, boolean atLeader, Follower newFollower) {
        follower = newFollower;
        wantsLeader = atLeader;
        return start(fill.andThen(builder -> builder.setWithProgress(true)));
    }

    /** Decodes a response, and throws its error. From any thread. */
    public Answer parse(ClientResponse.Answer response) {
        Answer answer = Wire.answer(response.answer(), what);
        if (answer.hasError()) {
            throw Failures.ofRefusal(what, answer.getError());
        }
        if (answer.getGeneration() != 0) {
            engine.loop().execute(() -> engine.reads().noteGeneration(answer, what));
        }
        return answer;
    }

    private CompletableFuture<Optional<Answer>> start(Consumer<Query.Builder> fill) {
        Optional<InvalidRequestException> rejection = RequestChecks.query(what, fill);
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        query = Wire.query(fill);
        engine.loop().run(() -> {
            if (follower != null) {
                engine.parked().add(this);
            }
            engine.loop().follow(result, (answer, failure) -> engine.loop().run(this::stop));
            send();
        });
        return result;
    }

    private void stop() {
        engine.parked().remove(this);
        if (retryTurn != null) {
            retryTurn.cancel(false);
        }
        abandonCall();
    }

    private void abandonCall() {
        CompletableFuture<?> abandoned = call;
        call = null;
        if (abandoned != null) {
            client.giveUp(abandoned, "the query has ended");
        }
    }

    private void send() {
        if (result.isDone()) {
            return;
        }
        if (history != engine.history()) {
            logReplaced();
            return;
        }
        sentNanos = engine.runtime().nanoTime();
        heardNanos = sentNanos;
        long restNanos = totalNanos - (sentNanos - startNanos);
        if (hasResponses || restNanos <= 0) {
            result.complete(Optional.empty());
            return;
        }
        isAtLeader = wantsLeader || engine.parked().avoidsFollowers();
        ReadConsistency consistency = isAtLeader ? consistencyAtLeader : ReadConsistency.SESSION;
        // The leader has every index of its own log, and the generation in the query tells it of another log.
        long lowestIndex = isAtLeader ? 0 : minIndex;
        Duration timeout = Durations.atLeastOneMilli(Duration.ofNanos(Math.min(pollNanos, restNanos)));
        byte[] bytes = Wire.inGeneration(query, engine.seen().generation());
        trace.execute(() -> call = follower == null
                ? client.await(consistency, lowestIndex, bytes, timeout)
                : client.watch(consistency, lowestIndex, bytes, timeout, this::push));
        CompletableFuture<Optional<ClientResponse.Answer>> sent = call;
        engine.loop().when(sent, (response, failure) -> {
            if (call == sent) {
                call = null;
                ended(response, failure);
            }
        });
    }

    /** What the query names is from a former log. */
    private void logReplaced() {
        if (follower == null) {
            result.completeExceptionally(
                    new NotAppliedException(what + " has ended: the cluster was set up again or restored"));
        } else {
            follower.logReplaced();
        }
    }

    private boolean push(ClientResponse.Answer response) {
        try {
            return offer(response);
        } catch (RuntimeException | java.lang.Error defect) {
            isRejecting = true;
            engine.loop().failed(defect);
            return false;
        }
    }

    private boolean offer(ClientResponse.Answer response) {
        boolean isFirst = !hasResponses;
        hasResponses = true;
        heardNanos = engine.runtime().nanoTime();
        // A later response would move the cursor past a rejected one.
        Optional<Runnable> delivery = isRejecting ? Optional.empty() : follower.offer(response);
        if (delivery.isEmpty()) {
            isRejecting = true;
            return false;
        }
        engine.loop().execute(() -> {
            // First, so that the reads of a listener see what it was told.
            engine.seen().read(response.appliedIndex());
            if (isFirst) {
                engine.parked().served();
            }
            delivery.get().run();
        });
        return true;
    }

    private void ended(Optional<ClientResponse.Answer> response, Throwable failure) {
        if (failure != null) {
            failed(Failures.ofRead(what, failure), Failures.isAtLimit(failure));
        } else if (response.isPresent()) {
            answered(response.get());
        } else if (follower == null || hasResponses) {
            send();
        } else if (engine.runtime().nanosSince(sentNanos) < ACKNOWLEDGEMENT_NANOS / 2) {
            // The server has no capacity for a response.
            retry();
        } else {
            timedOut();
        }
    }

    /**
     * A silent server may be cut off from the others, so every other request goes to the leader. The next requests are
     * short, since a request reports its rejections only when it ends.
     */
    private void timedOut() {
        pollNanos = ACKNOWLEDGEMENT_NANOS;
        wantsLeader = !isAtLeader;
        send();
    }

    private void answered(ClientResponse.Answer response) {
        if (consistencyAtLeader == ReadConsistency.LEASE && response.appliedIndex() < minIndex) {
            consistencyAtLeader = ReadConsistency.LINEARIZABLE;
            send();
            return;
        }
        Answer answer;
        try {
            answer = Wire.answer(response.answer(), what);
        } catch (RequestException unreadable) {
            failed(unreadable, false);
            return;
        }
        engine.reads().noteGeneration(answer, what);
        if (!SessionReads.isOfOtherGeneration(answer)) {
            engine.seen().read(response.appliedIndex());
        }
        if (answer.hasError()) {
            failed(
                    Failures.ofRefusal(what, answer.getError()),
                    answer.getError().getCode() == Error.Code.LIMIT);
            return;
        }
        if (follower != null && !hasResponses) {
            engine.parked().served();
        }
        result.complete(Optional.of(answer));
    }

    private void failed(RequestException failure, boolean isAtLimit) {
        if (engine.isClosed()
                || failure instanceof InvalidRequestException
                || failure instanceof AccessDeniedException
                || failure instanceof OlderServerException) {
            result.completeExceptionally(failure);
        } else {
            LOG.debug("session {}: {}", engine.id(), failure.getMessage());
            if (isAtLimit) {
                engine.parked().warnOfLimit(failure);
            }
            retry();
        }
    }

    /** A wait has a caller, so it does not queue behind watches. */
    private void retry() {
        if (follower == null) {
            engine.loop().schedule(WAIT_RETRY_NANOS - engine.runtime().nanosSince(sentNanos), this::send);
        } else {
            retryTurn = engine.parked().backOff();
            engine.loop().follow(retryTurn, (due, cancelled) -> send());
        }
    }

    /** The server that has shown that it keeps this watch. */
    Optional<String> server() {
        return hasResponses && call != null ? client.serverOf(call) : Optional.empty();
    }

    /** Parks this watch again, after its server has fallen behind or has not acknowledged it. */
    void move() {
        if (call != null) {
            abandonCall();
            timedOut();
        }
    }

    /**
     * Called when the leader has told its log index.
     *
     * @param askedNanos when it was asked, which was after this watch had started
     */
    void check(long leaderIndex, long askedNanos) {
        if (result.isDone()) {
            return;
        }
        if (history != engine.history() || leaderIndex < minIndex) {
            follower.logReplaced();
        } else if (!hasResponses && pollNanos == IDLE_NANOS && askedNanos - sentNanos >= ACKNOWLEDGEMENT_NANOS) {
            move();
        }
    }

    /** Called when the server of this watch is known to have applied all that was committed at a time. */
    void confirm(long nanos) {
        long nowNanos = engine.runtime().nanoTime();
        if (call != null && nanos - heardNanos >= 0 && nowNanos - unchangedNanos >= UNCHANGED_NANOS) {
            unchangedNanos = nowNanos;
            follower.unchangedAt(nanos);
        }
    }
}
