package io.balsa.lock;

import io.balsa.lock.internal.observers.EnclosingTransactions;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.client.WorkInterrupter;
import io.balsa.raft.internal.platform.pools.Urgent;
import io.balsa.statemachine.session.Registration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs the work of {@link DistributedLock#withLock} in a {@link LockScope}. */
// Each continuation passes its outcome to the caller's future.
@SuppressWarnings("FutureReturnValueIgnored")
final class ScopedCalls {
    private ScopedCalls() {}

    /** @param untilCommit whether the caller's transaction keeps the locks */
    static <T, E extends Exception> T call(
            DistributedLock locks, Collection<String> keys, LockTimes times, boolean untilCommit, LockedWork<T, E> work)
            throws E {
        Objects.requireNonNull(work, "work");
        Optional<EnclosingTransactions> transactions = EnclosingTransactions.installed();
        LockScope attempt = new LockScope(locks, keys, times);
        while (true) {
            try (BlockingCall call = new BlockingCall(untilCommit ? transactions : Optional.empty())) {
                LockScope scope = call.acquire(attempt, transactions);
                HeldRun<T> run = WhileHeld.runWhileHeld(scope.asOneLease(), () -> call.run(work));
                if (hasStarted(run) || scope.isRevoked()) {
                    T value = ScopedCalls.<T, E>resultOf(run, scope);
                    call.follow(value);
                    return value;
                }
                attempt = scope.nextAttempt();
            }
        }
    }

    /**
     * One attempt of a blocking call. Closing it releases the locks, unless the work's future or the caller's
     * transaction needs them.
     */
    private static final class BlockingCall implements AutoCloseable {
        private final Optional<EnclosingTransactions> keepers;
        private final CompletableFuture<Void> finished = new CompletableFuture<>();
        private LockScope scope;
        private boolean hasStarted;
        private boolean isFollowed;
        private Object returned;

        BlockingCall(Optional<EnclosingTransactions> keepers) {
            this.keepers = keepers;
        }

        LockScope acquire(LockScope attempt, Optional<EnclosingTransactions> transactions) {
            scope = attempt.acquire(transactions);
            return scope;
        }

        <T, E extends Exception> T run(LockedWork<T, E> work) throws E {
            scope.beginWork(finished);
            hasStarted = true;
            return work.run(scope);
        }

        void follow(Object value) {
            ReturnedFutures.follow(value, scope, finished);
            isFollowed = true;
            returned = value;
        }

        @Override
        public void close() {
            if (scope == null) {
                return;
            }
            boolean isKept = false;
            try {
                if (!isFollowed) {
                    finished.complete(null);
                }
                // Also after a failure: the caller may catch it, and commit what the work has written.
                isKept = hasStarted && keepers.isPresent() && keepers.get().keep(scope, scope.keys(), finished);
            } finally {
                if (!isKept) {
                    release();
                }
            }
        }

        private void release() {
            if (finished.isDone()) {
                scope.close();
            } else {
                scope.closeAfter(finished, () -> ReturnedFutures.isDone(returned));
            }
        }
    }

    private static boolean hasStarted(HeldRun<?> run) {
        return !(run instanceof HeldRun.Lost<?> lost) || lost.started();
    }

    // The work throws only E and unchecked exceptions.
    @SuppressWarnings("unchecked")
    private static <T, E extends Exception> T resultOf(HeldRun<T> run, LockScope scope) throws E {
        if (run instanceof HeldRun.Lost<T> lost) {
            throw scope.lost(
                    lost.started(), lost.value().orElse(null), lost.failure().orElse(null));
        }
        if (run instanceof HeldRun.Failed<T> failed) {
            throw (E) failed.failure();
        }
        return run.orElseThrow();
    }

    static <T> CompletableFuture<T> callAsync(
            DistributedLock locks,
            Collection<String> keys,
            LockTimes times,
            LockedWork<? extends CompletionStage<T>, ?> work) {
        AsyncCall<T> call = new AsyncCall<>(Objects.requireNonNull(work, "work"), new CompletableFuture<>());
        call.attempt(new LockScope(locks, keys, times));
        return call.result();
    }

    private record AsyncCall<T>(LockedWork<? extends CompletionStage<T>, ?> work, CompletableFuture<T> result) {

        void attempt(LockScope scope) {
            scope.acquireAsync(result)
                    .whenCompleteAsync(
                            (acquired, failure) -> proceed(scope, Futures.unwrap(failure)),
                            ApplicationThreads.shared());
        }

        private void proceed(LockScope scope, Throwable failure) {
            if (result.isDone() || (failure != null && !scope.retriesAfter(failure))) {
                abort(scope, failure);
            } else if (failure == null && scope.holdsAll()) {
                run(scope);
            } else if (scope.isRevoked()) {
                abort(scope, scope.lost(false, null, null));
            } else {
                try {
                    LockScope next = scope.nextAttempt();
                    scope.closeAsync().thenRun(() -> attempt(next));
                } catch (LockNotAcquiredException timeout) {
                    abort(scope, timeout);
                }
            }
        }

        private void run(LockScope scope) {
            CompletableFuture<T> finished = new CompletableFuture<>();
            // The work's future is not cancelled: that would stop no code, and hide when the other keys
            // can be released.
            Registration loss = scope.onLost(() -> result.completeExceptionally(scope.lostDuring(finished)));
            start(scope).whenComplete((value, failure) -> {
                loss.close();
                Throwable cause = Futures.unwrap(failure);
                Throwable outcome = scope.isValid() ? cause : scope.lost(true, value, cause);
                scope.closeAsync().thenRun(() -> {
                    // In this order: a continuation of the result may wait for the final outcome.
                    Futures.complete(finished, value, cause);
                    Futures.complete(result, value, outcome);
                });
            });
        }

        private CompletionStage<T> start(LockScope scope) {
            List<Registration> borrowed =
                    scope.leases().stream().map(SelfWaits::borrow).toList();
            try (WorkInterrupter interrupter = WorkInterrupter.begin();
                    Registration loss = scope.onLost(Urgent.task(interrupter::interrupt))) {
                Objects.requireNonNull(loss);
                return Objects.requireNonNull(work.run(scope), "the work of withLockAsync must return a future");
            } catch (Throwable failure) {
                return CompletableFuture.failedFuture(failure);
            } finally {
                borrowed.forEach(Registration::close);
            }
        }

        /** The caller continues after the release, so that it finds the locks free, as after a blocking call. */
        private void abort(LockScope scope, Throwable failure) {
            scope.closeAsync().thenRun(() -> Futures.complete(result, null, failure));
        }
    }
}
