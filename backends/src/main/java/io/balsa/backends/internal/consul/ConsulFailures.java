package io.balsa.backends.internal.consul;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.kiwiproject.consul.ConsulException;

/**
 * What a failure of Consul's client means: whether the request may have taken effect, whether another attempt may succeed, and
 * what to do.
 */
public final class ConsulFailures {
    private static final int CLIENT_ERROR = 400;
    private static final int CONFLICT = 409;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVER_ERROR = 500;

    private ConsulFailures() {}

    /** The status of Consul's answer; 0 if there was none. */
    public static int status(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConsulException consul && consul.hasCode()) {
                return consul.getCode();
            }
        }
        return 0;
    }

    /** Whether Consul refused the request, for example without a permission. The same request then always fails. */
    public static boolean isRefusal(Throwable failure) {
        int status = status(failure);
        return Futures.unwrap(failure) instanceof MissingPermissionException
                || (status >= CLIENT_ERROR
                        && status < SERVER_ERROR
                        && status != CONFLICT
                        && status != TOO_MANY_REQUESTS);
    }

    /** Whether the request certainly had no effect, because it was refused or never reached an agent. */
    public static boolean isWithoutEffect(Throwable failure) {
        int status = status(failure);
        // A server error may come from the leader, after it started to write.
        return status == 0 ? hasNotArrived(failure) : status < SERVER_ERROR;
    }

    /** OkHttp sends a request again if its connection breaks, and attaches the earlier failures to the last one as suppressed exceptions. */
    private static boolean hasNotArrived(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (!Arrays.stream(cause.getSuppressed()).allMatch(ConsulFailures::isUnreachable)) {
                return false;
            }
        }
        return isUnreachable(failure);
    }

    /** Whether the last copy of a request did not reach an agent. An earlier one may have. */
    public static boolean isUnreachable(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof UnknownHostException
                    || cause instanceof RejectedExecutionException) {
                return true;
            }
        }
        return false;
    }

    /**
     * The exception for the caller of a request that changes something.
     *
     * @param what the failed operation, such as "lock 'x' could not be renewed"
     */
    public static RequestException ofChange(String what, Throwable failure) {
        // An agent answers 429 to a new connection, such as the one for the second copy of a request.
        return (isWithoutEffect(failure) && status(failure) != TOO_MANY_REQUESTS)
                        || Futures.unwrap(failure) instanceof RequestException
                ? withoutEffect(what, failure)
                : caused(new OutcomeUnknownException(what + " for certain: " + reason(failure)), failure);
    }

    /** The exception for the caller of a request that has changed nothing. */
    public static RequestException withoutEffect(String what, Throwable failure) {
        return Futures.unwrap(failure) instanceof RequestException known
                ? known
                : caused(new NotAppliedException(what + ": " + reason(failure)), failure);
    }

    private static RequestException caused(RequestException exception, Throwable failure) {
        exception.initCause(Futures.unwrap(failure));
        return exception;
    }

    /** What Consul or its client said, and what to do. */
    public static String reason(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        if (cause instanceof TimeoutException) {
            return "Consul did not answer in time; check that the agent runs, and that the cluster has a leader";
        }
        if (cause instanceof RejectedExecutionException) {
            return "this client of Consul is closed, or too many requests wait; try later";
        }
        String message = Objects.toString(cause.getMessage(), cause.toString());
        if (cause instanceof MissingPermissionException) {
            return message + "; add it to the token's policy, or give the client another token";
        }
        if (isRefusal(cause)) {
            return message + "; see the client's token and the agent's limits";
        }
        if (status(cause) == CONFLICT) {
            return message;
        }
        return message + (cause.getCause() == null ? "" : " (" + cause.getCause() + ")")
                + "; check that the agent runs and that the cluster has a leader";
    }

    /**
     * Limits the time for an answer, and explains its failure.
     *
     * @param meaning the exception for the caller
     */
    public static <T> CompletableFuture<T> bounded(
            CompletableFuture<T> answer, Duration limit, Function<Throwable, RequestException> meaning) {
        Runnable cancel =
                ApplicationThreads.schedule(limit, () -> answer.completeExceptionally(new TimeoutException()));
        return answer.whenComplete((value, failure) -> cancel.run())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(meaning.apply(failure)));
    }
}
