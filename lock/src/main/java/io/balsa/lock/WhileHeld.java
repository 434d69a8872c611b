package io.balsa.lock;

import io.balsa.lock.internal.observers.StoppableLease;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.statemachine.session.Registration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Runs actions that must stop when their lock is lost. After a loss, the action is interrupted or cancelled, and the result says
 * so. The lock is not released at the end, so close its lease. {@link DistributedLock#withLock} also acquires and releases it.
 */
public final class WhileHeld {
    private WhileHeld() {}

    /**
     * Runs an action on the calling thread, which is interrupted when the lock is lost. An action that ignores interrupts runs to
     * its end, but its result still says that the lock was lost.
     *
     * @return how the action ended. An interrupt because of the loss is cleared; one that was pending before is kept
     */
    public static <T> HeldRun<T> runWhileHeld(LockLease lease, Callable<T> action) {
        if (!lease.isValid()) {
            return new HeldRun.Lost<>(lease.key(), false, Optional.empty(), Optional.empty());
        }
        WorkInterrupter interrupter = WorkInterrupter.begin();
        T value = null;
        Throwable failure = null;
        try (Registration registration = interruptOnLoss(lease, interrupter)) {
            Objects.requireNonNull(registration);
            value = action.call();
        } catch (Exception e) {
            failure = e;
        } finally {
            interrupter.close();
        }
        HeldRun<T> run = result(lease, interrupter.hasInterrupted(), value, failure);
        if (!run.isHeldToTheEnd()) {
            interrupter.keepInterruptOf(failure);
        }
        return run;
    }

    /** The close of an election leaves it to {@code onDeposed} to stop such an action, on either kind of thread. */
    private static Registration interruptOnLoss(LockLease lease, WorkInterrupter interrupter) {
        return lease instanceof Leadership
                ? lease.onLost(Urgent.task(interrupter::interrupt))
                : StoppableLease.interruptOnLoss(lease, interrupter);
    }

    private static <T> HeldRun<T> result(LockLease lease, boolean interrupted, T value, Throwable failure) {
        if (interrupted || !lease.isValid()) {
            return new HeldRun.Lost<>(lease.key(), true, Optional.ofNullable(value), Optional.ofNullable(failure));
        }
        return failure == null ? new HeldRun.Completed<>(value) : new HeldRun.Failed<>(failure);
    }

    /**
     * Starts an asynchronous action. Its future is cancelled when the lock is lost.
     *
     * @param action called at once, on the calling thread
     * @return always completed normally, when the action ends or the lock is lost, whichever comes first. Cancelling it does not
     *     stop the action
     */
    // The futures that the continuations return are not needed.
    @SuppressWarnings("FutureReturnValueIgnored")
    public static <T> CompletableFuture<HeldRun<T>> runWhileHeldAsync(
            LockLease lease, Supplier<? extends CompletionStage<T>> action) {
        if (!lease.isValid()) {
            return CompletableFuture.completedFuture(
                    new HeldRun.Lost<>(lease.key(), false, Optional.empty(), Optional.empty()));
        }
        CompletableFuture<HeldRun<T>> ended = new CompletableFuture<>();
        CompletableFuture<T> future = Futures.begin(action);
        Registration registration = lease.onLost(() -> {
            future.cancel(true);
            ended.complete(
                    new HeldRun.Lost<>(lease.key(), true, Optional.empty(), Optional.of(new CancellationException())));
        });
        future.whenComplete((value, failure) -> {
            registration.close();
            ended.complete(result(lease, false, value, failure == null ? null : Futures.unwrap(failure)));
        });
        return ended;
    }
}
