package io.balsa.raft.internal.node.lifecycle;

import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.node.membership.MembershipWatch;
import io.balsa.raft.port.ClientResponse;
import io.balsa.raft.port.Clock;
import io.balsa.raft.port.Exclusion;
import io.balsa.raft.port.NotReadyException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Waits until a node can serve a strong read. See {@code RaftNode.awaitReady}. Thread-safe. */
public final class Readiness {
    /** How often a waiting thread checks whether the node has ended, or tries again. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** After this time without an answer, the read is sent again, since its leader may be gone. */
    private static final long QUESTION_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** When a long wait is logged first. The next lines follow after twice the time, and then every minute. */
    private static final long FIRST_WORD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long LONGEST_SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Log logger = Log.ofReplica(Readiness.class);
    private final NodeId id;
    private final Clock clock;
    private final NodeLife life;
    private final MembershipWatch membership;
    private final Supplier<String> obstacles;
    private final BooleanSupplier lags;
    private final Supplier<Optional<String>> divergence;
    private final LongFunction<CompletableFuture<ClientResponse>> strongRead;

    /**
     * @param obstacles says why the node is not ready, and what to do
     * @param strongRead begins a linearizable read with a timeout in nanoseconds
     */
    public Readiness(
            NodeId id,
            Clock clock,
            NodeLife life,
            MembershipWatch membership,
            Supplier<String> obstacles,
            BooleanSupplier lags,
            LongFunction<CompletableFuture<ClientResponse>> strongRead,
            Supplier<Optional<String>> divergence) {
        this.divergence = divergence;
        this.id = id;
        this.clock = clock;
        this.life = life;
        this.membership = membership;
        this.obstacles = obstacles;
        this.lags = lags;
        this.strongRead = strongRead;
    }

    /** See {@code RaftNode.awaitReady}. */
    public void await(Duration timeout) {
        long startNanos = clock.nanoTime();
        long timeoutNanos = nanos(timeout);
        long nextWordNanos = FIRST_WORD_NANOS;
        try {
            long waitedNanos = 0;
            while (!isReady(timeoutNanos - waitedNanos)) {
                waitedNanos = clock.nanoTime() - startNanos;
                if (waitedNanos >= timeoutNanos) {
                    throw new NotReadyException(
                            "node " + id + " is not ready after " + inWords(timeout) + ": " + obstacles.get());
                }
                if (waitedNanos >= nextWordNanos) {
                    nextWordNanos += Math.min(nextWordNanos, LONGEST_SILENCE_NANOS);
                    logger.info("node {} is not ready yet: {}", id, obstacles.get());
                }
                TimeUnit.NANOSECONDS.sleep(Math.min(LOOK_NANOS, timeoutNanos - waitedNanos));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotReadyException("the calling thread was interrupted while it waited for node " + id, e);
        }
    }

    /** See {@code RaftNode.whyNotReady}. */
    public String why() {
        try {
            requireTakingPart();
        } catch (NotReadyException reason) {
            return reason.getMessage();
        }
        return "node " + id + " is not ready: " + obstacles.get();
    }

    /** Sends one read and waits for its answer. A reachable leader answers after one round trip. */
    private boolean isReady(long remainingNanos) throws InterruptedException {
        requireTakingPart();
        if (membership.isBarred() || lags.getAsBoolean()) {
            return false;
        }
        long patienceNanos = Math.max(LOOK_NANOS, Math.min(QUESTION_NANOS, remainingNanos));
        long askedNanos = clock.nanoTime();
        CompletableFuture<ClientResponse> question = strongRead.apply(patienceNanos);
        while (clock.nanoTime() - askedNanos < patienceNanos) {
            try {
                return question.get(LOOK_NANOS, TimeUnit.NANOSECONDS) instanceof ClientResponse.Answer
                        // Only now does the node know the current members, and whether its state differs.
                        && membership.obstacleToRollout().isEmpty()
                        && !lags.getAsBoolean();
            } catch (TimeoutException e) {
                requireTakingPart();
            } catch (ExecutionException e) {
                throw new IllegalStateException("a read never fails its future", e);
            }
        }
        return false;
    }

    private void requireTakingPart() {
        Optional<Throwable> cause = life.haltCause();
        if (cause.isPresent()) {
            throw new NotReadyException(life.whyNotRunning(), cause.get());
        }
        if (!life.isRunning()) {
            throw new NotReadyException(life.whyNotRunning());
        }
        divergence.get().ifPresent(reason -> {
            throw new NotReadyException(reason);
        });
        Optional<Exclusion> exclusion = membership.exclusion();
        if (exclusion.isPresent() && exclusion.get().reason() != Exclusion.Reason.WAITING) {
            throw new NotReadyException(exclusion.get().detail());
        }
    }

    /** Durations of more than 292 years count as that. */
    private static long nanos(Duration timeout) {
        try {
            return timeout.toNanos();
        } catch (ArithmeticException e) {
            return timeout.isNegative() ? 0 : Long.MAX_VALUE;
        }
    }

    private static String inWords(Duration timeout) {
        long seconds = timeout.toSeconds();
        if (timeout.toNanosPart() != 0) {
            return timeout.toMillis() + " ms";
        }
        return seconds >= 60 && seconds % 60 == 0 ? seconds / 60 + " min" : seconds + " s";
    }
}
