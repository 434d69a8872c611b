package io.balsa.statemachine.internal.client.engine;

import com.google.protobuf.ByteString;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.SessionOptions;
import io.balsa.statemachine.session.SessionRuntime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Opens sessions at the cluster. It has no state, and completes its futures on any thread. */
public final class SessionOpener {
    /** The id before the first session is open. */
    public static final long NONE = 0;

    private static final int MIN_RESULTS = (int) StateLimit.SESSION_RESULTS.value();
    private static final int NONCE_BYTES = 16;
    private static final String OPEN = "open a session";

    /** If the answer took longer than this part of the time to live, too little of it remains. */
    private static final int FRESH_DIVISOR = 3;

    /** After this number of slow answers, further requests are useless. */
    private static final int MAX_RENEWALS = 4;

    private final Proposer proposer;
    private final SessionOptions options;
    private final SessionRuntime runtime;
    private final Duration timeout;

    /**
     * A session that the cluster has opened.
     *
     * @param nonce the random bytes that identify the request to open it
     * @param index the log index of the answer
     * @param sentNanos the monotonic clock just before the request was sent
     * @param maxResults how many of its results the cluster stores
     * @param generation of the cluster; 0 if it has none
     */
    public record Opened(long id, ByteString nonce, long index, long sentNanos, int maxResults, long generation) {
        /** A session with the limit that all versions have. */
        public Opened(long id, ByteString nonce, long index, long sentNanos) {
            this(id, nonce, index, sentNanos, MIN_RESULTS, 0);
        }
    }

    /** @param timeout how long to wait until a session is open */
    public SessionOpener(Proposer proposer, SessionOptions options, SessionRuntime runtime, Duration timeout) {
        this.proposer = proposer;
        this.options = options;
        this.runtime = runtime;
        this.timeout = timeout;
    }

    /** Opens a session with a new nonce. */
    public CompletableFuture<Opened> open() {
        return open(newNonce());
    }

    private ByteString newNonce() {
        return ByteString.copyFrom(runtime.nonce(NONCE_BYTES));
    }

    /**
     * A placeholder before the first session, which will get the same nonce.
     *
     * @throws InvalidRequestException if every cluster would refuse the options
     */
    public Opened notYet() {
        Opened none = new Opened(NONE, newNonce(), 0, runtime.nanoTime());
        operation(none.nonce()).refusal().ifPresent(refusal -> {
            throw refusal;
        });
        return none;
    }

    /** The request for a session with this nonce. */
    public OpenSession request(ByteString nonce) {
        return OpenSession.newBuilder()
                .setTtlMillis(Durations.toMillis(options.ttl()))
                .setNonce(nonce)
                .setClientName(options.clientName())
                .build();
    }

    private Operation operation(ByteString nonce) {
        return new Operation(OPEN, command -> command.setOpenSession(request(nonce)));
    }

    /**
     * Opens a session. If the cluster already has an open session with this nonce, it returns that one and renews it.
     *
     * <p>The answer may take longer than the session lives, for example while the cluster has no leader. It is unknown which
     * attempt of the client was answered. So the session is then requested again with the same nonce, and its time counts
     * from that request.
     */
    public CompletableFuture<Opened> open(ByteString nonce) {
        Optional<InvalidRequestException> refusal = operation(nonce).refusal();
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        long deadlineNanos = runtime.nanoTime() + Durations.toNanos(timeout);
        return ask(nonce, timeout).thenCompose(opened -> renewed(opened, deadlineNanos, MAX_RENEWALS));
    }

    private CompletableFuture<Opened> ask(ByteString nonce, Duration bound) {
        return proposer.send(operation(nonce), NONE, 0, 0, bound).handle((outcome, failure) -> {
            if (failure != null) {
                throw Failures.ofOpening(OPEN, failure);
            }
            long id = idOf(outcome.result());
            int maxResults = Math.max(outcome.result().getSessionOpened().getMaxResults(), MIN_RESULTS);
            return new Opened(
                    id,
                    nonce,
                    outcome.index(),
                    outcome.sentNanos(),
                    maxResults,
                    outcome.result().getSessionOpened().getGeneration());
        });
    }

    /**
     * Requests the session again if its answer was slow. This is possible once more even after the deadline.
     *
     * @return the same session if its answer was fast, or if it still lives and the second request got no answer
     */
    // The inner future is returned.
    @SuppressWarnings("FutureReturnValueIgnored")
    private CompletableFuture<Opened> renewed(Opened opened, long deadlineNanos, int renewals) {
        // The clock is read once: a pause of this process between two readings would look like a slow cluster.
        long ageNanos = runtime.nanosSince(opened.sentNanos());
        boolean isAlive = ageNanos < Durations.toNanos(options.ttl());
        boolean isFresh = ageNanos < Durations.toNanos(options.ttl()) / FRESH_DIVISOR;
        long restNanos =
                Math.max(deadlineNanos - runtime.nanoTime(), isAlive ? 0 : Durations.toNanos(options.requestTimeout()));
        if (isFresh || restNanos <= 0 || renewals == 0) {
            return isAlive ? CompletableFuture.completedFuture(opened) : CompletableFuture.failedFuture(tooSlow());
        }
        return ask(opened.nonce(), Durations.atLeastOneMilli(Duration.ofNanos(restNanos)))
                .handle((again, failure) -> {
                    if (failure == null) {
                        return renewed(again, deadlineNanos, renewals - 1);
                    }
                    return isAlive(opened)
                            ? CompletableFuture.completedFuture(opened)
                            : CompletableFuture.<Opened>failedFuture(failure);
                })
                .thenCompose(result -> result);
    }

    private boolean isAlive(Opened opened) {
        return runtime.nanosSince(opened.sentNanos()) < Durations.toNanos(options.ttl());
    }

    private NotAppliedException tooSlow() {
        return new NotAppliedException(
                "no session could be opened: the answers of the cluster take longer than the session's time to live, "
                        + options.ttl() + "; set a longer time to live");
    }

    private static long idOf(Result result) {
        if (result.hasError()) {
            throw Failures.ofRefusal(OPEN, result.getError());
        }
        if (!result.hasSessionOpened()) {
            throw Wire.unexpected(OPEN, result.getOutcomeCase());
        }
        return result.getSessionOpened().getSession();
    }
}
