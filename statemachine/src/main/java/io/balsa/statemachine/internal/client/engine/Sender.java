package io.balsa.statemachine.internal.client.engine;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Durations;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.Uninterrupted;
import io.balsa.raft.internal.client.engine.CallQueue;
import io.balsa.raft.internal.client.engine.CommandWindow;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Outcome;
import io.balsa.statemachine.internal.client.wire.RequestChecks;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.session.InvalidRequestException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Accepts the commands of a client from any thread. A command is built and checked once, on the caller's thread; {@link Sending} takes it from there
 * in the loop, which also completes the futures.
 *
 * <p>Commands use the current session, or wait for the next one. A client that {@linkplain Engine#opensOnDemand opens its session on demand} sends
 * them without one where it can, so that each takes one log entry.
 */
public final class Sender {
    /** How long a blocked caller waits for a sign of life from the loop, once the request timeout is over. */
    private static final long SLACK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Engine engine;
    private final Capacity capacity = new Capacity("commands");
    private final Capacity upkeepCapacity = new Capacity("renewals and releases");
    // Owned by the loop.
    private final CommandWindow smallWithoutSession;
    private final CommandWindow largeWithoutSession;
    private final YieldedRetries yielded;

    Sender(Engine engine) {
        this.engine = engine;
        this.yielded = new YieldedRetries(engine.loop());
        this.smallWithoutSession = newWindowWithoutSession(engine);
        this.largeWithoutSession = newWindowWithoutSession(engine);
    }

    private static CommandWindow newWindowWithoutSession(Engine engine) {
        return engine.newWindow(CommandWindow.Limits.WITHOUT_SESSION, CommandWindow.Guarantee.NONE, engine::hasEnded);
    }

    /** Sends a command until the request timeout. It is rejected at once if the commands that are not complete exceed their {@link Capacity}. */
    public CompletableFuture<Outcome> submit(Operation operation) {
        return submit(operation, operation.isUpkeep() ? upkeepCapacity : capacity, BlockingCall.claim());
    }

    /** Sends a command and waits for its result. It needs no capacity, since its thread is blocked. */
    public Outcome call(Operation operation) {
        if (Thread.currentThread().isInterrupted()) {
            throw new NotAppliedException(operation.what() + " was not sent: the calling thread was interrupted");
        }
        BlockingCall call = new BlockingCall();
        try {
            return await(submit(operation, null, call), operation.what());
        } finally {
            call.returned();
        }
    }

    /** Like {@link #call}, for a command that releases something: it is also sent by an interrupted thread. */
    public Outcome giveBack(Operation operation) {
        return awaitInAnyCase(submit(operation, null, null), operation.what());
    }

    /** Sends a command until it is applied or the current session ends. */
    public void insist(Operation operation) {
        engine.enqueue(() -> engine.sessions().present().insist(operation));
    }

    /**
     * Sends a command in a session that no client counts the commands of, until the request timeout.
     *
     * @return its result, which may be an error
     */
    public CompletableFuture<Outcome> submitNumbered(
            Operation operation, long session, long sequence, long acknowledged) {
        Duration timeout = engine.options().requestTimeout();
        return engine.loop()
                .adopt(engine.proposer().send(operation, session, sequence, acknowledged, timeout))
                .exceptionally(failure -> {
                    throw Failures.ofCommand(operation.what(), failure);
                });
    }

    /** The failure of a command whose time ended in the queue. */
    public RequestException tooMany(String what) {
        return CallQueue.stuck(what);
    }

    /**
     * @param charged null if the command needs no capacity
     * @param call null if the command must keep its place in the order
     */
    private CompletableFuture<Outcome> submit(Operation operation, Capacity charged, BlockingCall call) {
        Command.Builder command = operation.build();
        Optional<? extends RequestException> rejection = rejection(operation, command);
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        Sending sending = new Sending(engine, operation, command, charged, call);
        if (charged != null && !charged.tryAcquire(sending.bytes())) {
            return CompletableFuture.failedFuture(charged.rejection(operation.what()));
        }
        engine.loop().run(sending::begin);
        return sending.outcome();
    }

    private Optional<? extends RequestException> rejection(Operation operation, Command.Builder command) {
        String what = operation.what();
        Optional<InvalidRequestException> invalid = RequestChecks.command(what, command);
        if (invalid.isPresent()) {
            return invalid;
        }
        if (engine.opensOnDemand() && CommandKinds.endsWithSession(command)) {
            return Optional.of(new InvalidRequestException(what
                    + " was refused: the value would end with its session, and a StateClient has none; use a Session, or"
                    + " Lifetime.of(Duration)"));
        }
        // While the close completes the accepted writes, the locks that protect them must stay.
        boolean isRenewal = operation.isUpkeep() && !operation.isGivingBack();
        return engine.rejectsCalls() && !isRenewal ? Optional.of(engine.closed(what)) : Optional.empty();
    }

    /** Waits for a future of commands or reads. These time out by themselves, but only without progress, so this waits as long as loop and timer run without a failure. */
    public <T> T await(CompletableFuture<T> result, String what) {
        return await(result, what, true);
    }

    /** Like {@link #await}, but an interrupt does not end the wait. */
    public <T> T awaitInAnyCase(CompletableFuture<T> result, String what) {
        return await(result, what, false);
    }

    private <T> T await(CompletableFuture<T> result, String what, boolean isInterruptible) {
        long timeoutNanos = Durations.toNanos(engine.options().requestTimeout());
        int repairs = engine.repairs();
        while (!completesWithin(result, timeoutNanos, isInterruptible) && engine.repairs() == repairs) {
            AtomicBoolean isAlive = new AtomicBoolean();
            engine.loop().schedule(0, () -> isAlive.set(true));
            if (completesWithin(result, SLACK_NANOS, isInterruptible) || !isAlive.get()) {
                break;
            }
        }
        return isInterruptible
                ? Futures.await(result, Duration.ZERO, what)
                : Futures.awaitInAnyCase(result, Duration.ZERO, what);
    }

    /** Also true after an interrupt, which stays set. */
    private static boolean completesWithin(CompletableFuture<?> result, long nanos, boolean isInterruptible) {
        try {
            Object unused =
                    isInterruptible ? result.get(nanos, TimeUnit.NANOSECONDS) : Uninterrupted.get(result, nanos);
            return true;
        } catch (ExecutionException failed) {
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    // ---- in the loop -----------------------------------------------------------------------------------------------

    /**
     * Such commands owe each other no order, and may be those of many HTTP clients. So small ones do not queue behind
     * large ones.
     */
    CommandWindow withoutSession(int bytes) {
        return bytes > CommandWindow.SMALL_BYTES ? largeWithoutSession : smallWithoutSession;
    }

    /** Fails the commands that have no session. */
    void endWithoutSession(String reason) {
        smallWithoutSession.end(reason);
        largeWithoutSession.end(reason);
    }

    YieldedRetries yielded() {
        return yielded;
    }

    /** Makes the close wait for a release whose command is submitted later. Only in the loop. */
    public void expectRelease(CompletableFuture<?> release) {
        Unfinished.Call expected = new Unfinished.Call() {
            @Override
            public boolean delaysClose() {
                return true;
            }

            @Override
            public void abandon() {
                engine.unfinished().remove(this);
            }
        };
        engine.unfinished().add(expected);
        engine.loop().when(release, (result, failure) -> expected.abandon());
    }
}
