package io.balsa.statemachine.internal.client.wire;

import io.balsa.raft.client.AccessDeniedException;
import io.balsa.raft.client.BusyException;
import io.balsa.raft.client.MalformedRequestException;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.client.StateFullException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.FailureCode;
import io.balsa.raft.internal.client.Futures;
import io.balsa.statemachine.internal.operation.ErrorReasons;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.session.CounterOverflowException;
import io.balsa.statemachine.session.InvalidRequestException;
import io.balsa.statemachine.session.SessionExpiredException;
import io.balsa.statemachine.transaction.LockedException;
import io.balsa.statemachine.transaction.OtherGroupException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Turns failures of the Raft client and refusals of the cluster into exceptions that tell a caller what to do. */
public final class Failures {
    /** Futures fail by themselves at their timeout. A blocked caller waits this much longer before it gives up on its own. */
    private static final Duration SLACK = Duration.ofSeconds(2);

    private Failures() {}

    /** The failure of a request that a server is too old for. */
    public static RequestException olderServer(String what) {
        return new OlderServerException(
                what + " was refused: the server has an older version than this client, and does"
                        + " not know this request; update the servers of the cluster");
    }

    public static Throwable unwrap(Throwable failure) {
        return Futures.unwrap(failure);
    }

    /** Whether a command failed because a server refused it. */
    public static boolean isRefusal(Throwable failure) {
        Throwable cause = unwrap(failure);
        return cause instanceof MalformedRequestException
                || cause instanceof StateFullException
                || cause instanceof AccessDeniedException;
    }

    /** Whether a command failed although the cluster answers. */
    public static boolean isAnswered(Throwable failure) {
        return isRefusal(failure) || unwrap(failure) instanceof BusyException;
    }

    /** Whether a call failed because the Raft client or a server has too many others. */
    public static boolean isAtLimit(Throwable failure) {
        return unwrap(failure) instanceof BusyException || FailureCode.CALL_LIMIT.isOf(failure);
    }

    /** The failure of a command, with its name. */
    public static RequestException ofCommand(String what, Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof SessionExpiredException || cause instanceof InvalidRequestException) {
            return (RequestException) cause;
        }
        if (cause instanceof MalformedRequestException) {
            return Wire.withCause(new InvalidRequestException(what + " was refused: " + cause.getMessage()), cause);
        }
        if (cause instanceof StateFullException) {
            return Wire.withCause(new StateFullException(what + " was refused: " + cause.getMessage()), cause);
        }
        if (cause instanceof AccessDeniedException) {
            return Wire.withCause(new AccessDeniedException(what + " was refused: " + cause.getMessage()), cause);
        }
        if (cause instanceof NotAppliedException) {
            return Wire.withCause(
                    new NotAppliedException(what + " was not applied: " + reason(cause) + "; it is safe to try again"),
                    cause);
        }
        String doubt = what + " may or may not have been applied: " + reason(cause) + "; read the state to find out";
        return Wire.withCause(new OutcomeUnknownException(doubt), cause);
    }

    /** The failure to open a session. If the cluster has opened it after all, it has no effect and expires. */
    public static RequestException ofOpening(String what, Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof BusyException) {
            return Wire.withCause(new NotAppliedException("no session could be opened: " + reason(cause)), cause);
        }
        return isRefusal(cause) || (cause instanceof NotAppliedException && FailureCode.CONNECTION_LIMIT.isOf(cause))
                ? ofCommand(what, cause)
                : Wire.withCause(
                        new NotAppliedException("no session could be opened: " + reason(cause)
                                + "; check the addresses, that most of the nodes run, and that no firewall closes their ports for"
                                + " clients"),
                        cause);
    }

    /** The failure of a read, with its name. It had no effect. */
    public static RequestException ofRead(String what, Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof SessionExpiredException
                || cause instanceof InvalidRequestException
                || cause instanceof LockedException) {
            return (RequestException) cause;
        }
        if (cause instanceof MalformedRequestException) {
            return Wire.withCause(new InvalidRequestException(what + " was refused: " + cause.getMessage()), cause);
        }
        if (FailureCode.UNKNOWN_QUERY.isOf(cause)) {
            return Wire.withCause(olderServer(what), cause);
        }
        if (cause instanceof AccessDeniedException) {
            return Wire.withCause(new AccessDeniedException(what + " was refused: " + cause.getMessage()), cause);
        }
        return Wire.withCause(
                new NotAppliedException(what + " was not answered: " + reason(cause) + "; try again"), cause);
    }

    /** The refusal of a request by the state machine, with its name. */
    public static RequestException ofRefusal(String what, Error error) {
        return switch (error.getCode()) {
            case SESSION_EXPIRED ->
                new SessionExpiredException(what
                        + " was not confirmed: the session has ended at the cluster, and its locks with it. It may have been"
                        + " applied before, and is not sent again: read the state to find out. The next request opens"
                        + " another session");
            case INVALID -> ofInvalid(what, error);
            case LIMIT -> ofLimit(what, error);
            case OTHER_GENERATION ->
                new NotAppliedException(what + " was not answered: " + error.getMessage()
                        + ", so revisions from before mean nothing there; try again");
            case LOCKED, BLOCKED -> new LockedException(what + " was not applied: " + error.getMessage());
            case OTHER_GROUP -> new OtherGroupException(what + " was refused: " + error.getMessage());
            case DENIED -> new AccessDeniedException(what + " was refused: " + error.getMessage());
            case OUT_OF_RANGE -> new CounterOverflowException(what + " was refused: " + error.getMessage());
            // The cluster does not store this refusal, so an earlier copy that is still under way may be executed.
            case TOO_MANY_OUTSTANDING ->
                new OutcomeUnknownException(
                        what + " was refused, but a copy of it may be applied yet: too many results of"
                                + " the session are not acknowledged; read the state to find out");
            case ALREADY_ACKNOWLEDGED, OUT_OF_ORDER, UNSPECIFIED, UNRECOGNIZED ->
                new OutcomeUnknownException(what + ": the cluster no longer has its outcome (" + error.getMessage()
                        + "); read the state to find out");
        };
    }

    private static RequestException ofInvalid(String what, Error error) {
        Error.Reason reason = ErrorReasons.of(error);
        if (reason == Error.Reason.UNKNOWN_QUERY) {
            return olderServer(what);
        }
        RequestException invalid = new InvalidRequestException(what + " was refused: " + error.getMessage());
        return reason == Error.Reason.EXPIRING_VALUE ? FailureCode.EXPIRING_VALUE.attachTo(invalid) : invalid;
    }

    private static RequestException ofLimit(String what, Error error) {
        Error.Reason reason = ErrorReasons.of(error);
        String limit = error.getMessage();
        if (reason == Error.Reason.TRANSACTION_READS) {
            return new InvalidRequestException(what + " was refused: " + limit
                    + "; a retry can't help: get fewer values in it, or read them in a function of transact");
        }
        boolean needsDeletion = reason == Error.Reason.NEEDS_DELETION;
        return new NotAppliedException(what + " was refused: the cluster is at a limit: " + limit
                + (needsDeletion ? "; a retry helps only after some were deleted" : "; try again later"));
    }

    /** Whether a command was rejected only because large results of earlier ones are not acknowledged yet. */
    public static boolean isLimitOfResults(Error error) {
        return ErrorReasons.of(error) == Error.Reason.RESULT_BYTES;
    }

    /** The first cause of a failure, without the texts that callers added to it. */
    public static String reason(Throwable failure) {
        Throwable cause = unwrap(failure);
        while (cause instanceof RequestException && cause.getCause() instanceof RequestException handedOn) {
            cause = handedOn;
        }
        if (cause instanceof RequestException request) {
            return request.reason();
        }
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /** Waits for a future that completes by itself within a given time. */
    public static <T> T await(CompletableFuture<T> future, Duration bound, String what) {
        return Futures.await(future, Durations.sum(bound, SLACK), what);
    }

    /** Like {@link #await}, but an interrupt does not end the wait. For what gives something back. */
    public static <T> T awaitInAnyCase(CompletableFuture<T> future, Duration bound, String what) {
        return Futures.awaitInAnyCase(future, Durations.sum(bound, SLACK), what);
    }

    public static RuntimeException rethrown(ExecutionException failure) {
        return Futures.rethrown(failure);
    }
}
