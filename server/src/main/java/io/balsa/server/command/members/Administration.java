package io.balsa.server.command.members;

import io.balsa.raft.client.OutcomeUnknownException;
import io.balsa.raft.client.RaftClient;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.port.ClientResponse;
import io.balsa.server.base.CommandFailure;
import io.balsa.server.base.ExitCode;
import io.balsa.server.command.connection.Cluster;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Sends a request of an administrator to the leader, and repeats it while the leader answers that it is too early. */
final class Administration {
    private static final long PAUSE_MILLIS = 100;

    /** An attempt with less time could end before the answer of the leader, which says why it refuses. */
    private static final long SHORTEST_ATTEMPT_MILLIS = 500;

    private final Cluster cluster;

    Administration(Cluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Performs a request, and returns when it is done.
     *
     * @throws CommandFailure if the leader refused it, or did not do it in time
     */
    void perform(BiFunction<RaftClient, Duration, CompletableFuture<ClientResponse.Administered>> request) {
        requireDone(ask(request));
    }

    /** Like {@link #perform}, but returns the leader's last response. */
    ClientResponse.Administered ask(
            BiFunction<RaftClient, Duration, CompletableFuture<ClientResponse.Administered>> request) {
        return cluster.administer(client -> new Attempts(
                        remaining -> request.apply(client, remaining),
                        System::nanoTime,
                        attempt -> ApplicationThreads.schedule(Duration.ofMillis(PAUSE_MILLIS), attempt),
                        cluster.timeout())
                .next(Optional.empty()));
    }

    static void requireDone(ClientResponse.Administered answer) {
        if (answer instanceof ClientResponse.Refused refused) {
            throw new CommandFailure(
                    ExitCode.NOT_APPLIED, "refused" + (refused.tryAgain() ? " up to now: " : ": ") + refused.reason());
        } else if (answer instanceof ClientResponse.TransferTimedOut) {
            throw new CommandFailure(
                    ExitCode.NOT_APPLIED, "the other node did not take over in time; the leader goes on leading");
        }
    }

    /** The attempts at one request, with one timeout for all of them. */
    static final class Attempts {
        private final Function<Duration, CompletableFuture<ClientResponse.Administered>> request;
        private final LongSupplier nanoTime;
        private final Executor afterAPause;
        private final long endNanos;

        /**
         * @param request sends the request, and waits for the answer for the given time at most
         * @param afterAPause runs the next attempt
         */
        Attempts(
                Function<Duration, CompletableFuture<ClientResponse.Administered>> request,
                LongSupplier nanoTime,
                Executor afterAPause,
                Duration timeout) {
            this.request = request;
            this.nanoTime = nanoTime;
            this.afterAPause = afterAPause;
            this.endNanos = nanoTime.getAsLong() + timeout.toNanos();
        }

        /**
         * Makes an attempt, and more of them while the leader answers that it is too early.
         *
         * @param before the last refusal, for the error message if this attempt is not answered
         */
        CompletableFuture<ClientResponse.Administered> next(Optional<ClientResponse.Refused> before) {
            Duration remaining = Duration.ofNanos(Math.max(1, endNanos - nanoTime.getAsLong()));
            return request.apply(remaining)
                    .handle((answer, failure) -> failure == null ? answer : unanswered(failure, before))
                    .thenCompose(answer -> {
                        if (answer instanceof ClientResponse.Refused refused && refused.tryAgain() && isTimeForMore()) {
                            return CompletableFuture.completedFuture(Optional.of(refused))
                                    .thenComposeAsync(this::next, afterAPause);
                        }
                        return CompletableFuture.completedFuture(answer);
                    });
        }

        private boolean isTimeForMore() {
            return endNanos - nanoTime.getAsLong()
                    >= TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS + SHORTEST_ATTEMPT_MILLIS);
        }

        private static ClientResponse.Administered unanswered(
                Throwable failure, Optional<ClientResponse.Refused> before) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof OutcomeUnknownException && before.isPresent()) {
                OutcomeUnknownException told =
                        new OutcomeUnknownException(cause.getMessage() + "; before that, the leader refused it: "
                                + before.get().reason());
                told.initCause(cause);
                throw told;
            }
            throw failure instanceof CompletionException completion ? completion : new CompletionException(failure);
        }
    }
}
