package io.balsa.backends.internal.redis;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Futures;
import java.util.List;

/** A server did not answer a request, or refused it. */
public final class RedisFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean mayHaveEffect;
    private final boolean isPassing;

    private RedisFailure(String message, Throwable cause, boolean mayHaveEffect, boolean isPassing) {
        super(message, cause);
        this.mayHaveEffect = mayHaveEffect;
        this.isPassing = isPassing;
    }

    /** The request was not sent. */
    public static RedisFailure notSent(String server, String reason, Throwable cause) {
        return new RedisFailure(
                server + " was not reached: " + reason + Refusal.advice(String.valueOf(reason)), cause, false, true);
    }

    /** The request was sent, and got no answer. */
    public static RedisFailure unanswered(String server, String reason, Throwable cause, boolean mayHaveEffect) {
        return new RedisFailure(server + " did not answer: " + reason, cause, mayHaveEffect, true);
    }

    /** The server answered too late for the answer to be of use. What the request changed is undone. */
    public static RedisFailure late(String server, String advice) {
        return new RedisFailure(server + " answered too late: " + advice, null, false, true);
    }

    /** The server answered with an error. The scripts write only after all steps that can fail, so the request had no effect. */
    static RedisFailure refused(String server, String error, Throwable cause) {
        return new RedisFailure(
                server + " refused: " + error + Refusal.advice(error),
                cause,
                false,
                Refusal.of(error) != Refusal.LASTING);
    }

    /** Combines the failures of several servers. */
    public static RedisFailure of(String message, List<RedisFailure> failures) {
        return new RedisFailure(
                message,
                failures.get(0),
                failures.stream().anyMatch(RedisFailure::mayHaveEffect),
                failures.stream().anyMatch(RedisFailure::isPassing));
    }

    /** Adds another failure of the same request, or null. The request may have taken effect if any attempt may have. */
    public RedisFailure and(RedisFailure other) {
        return other == null || !other.mayHaveEffect || mayHaveEffect
                ? this
                : new RedisFailure(getMessage(), this, true, isPassing);
    }

    /** Whether the request may have taken effect, or may do so later. */
    public boolean mayHaveEffect() {
        return mayHaveEffect;
    }

    /** Whether the same request may succeed later. */
    public boolean isPassing() {
        return isPassing;
    }

    /**
     * The exception for the caller.
     *
     * @param what the failed operation
     * @param otherwise what follows if it had an effect nevertheless
     */
    public RequestException toRequestException(String what, String otherwise) {
        String message = what + ": " + getMessage() + "; ";
        RequestException exception = mayHaveEffect
                ? new OutcomeUnknownException(message + otherwise)
                : new NotAppliedException(
                        message + "nothing was changed" + (isPassing ? ", it may be tried again" : ""));
        exception.initCause(this);
        return exception;
    }

    /** Converts any failure of a request. */
    public static RedisFailure from(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        return cause instanceof RedisFailure known
                ? known
                : new RedisFailure("an answer was not understood: " + cause, cause, true, false);
    }
}
