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
            try (BlockingCall call = new BlockingCall(attempt.acquire(transactions), transactions, untilCommit)) {
                LockScope scope = call.scope;
                HeldRun<T> run = WhileHeld.runWhileHeld(scope.asOneLease(), () -> call.run(work));
                if (hasStarted(run) || scope.isRevoked()) {
                    return call.follow(ScopedCalls.<T, E>resultOf(run, scope));
                }
                attempt = scope.nextAttempt();
            }
        }
    }

    /** Runs work on the calling thread, whose transactions meanwhile commit only while the locks are valid. */
    private static <T, E extends Exception> T runChecked(LockedWork<T, E> work, LockScope scope) throws E {
        try (Registration checks = EnclosingTransactions.installed()
                .map(transactions -> transactions.checkCommits(scope, scope.keys()))
                .orElse(() -> {})) {
            Objects.requireNonNull(checks);
            return work.run(scope);
        }
    }

    /**
     * One attempt of a blocking call. Closing it releases the locks, unless the work's future or the caller's
     * transaction needs them.
     */
    private static final class BlockingCall implements AutoCloseable {
        private final LockScope scope;
        private final Optional<EnclosingTransactions> keeper;
        private final WorkEnd end;

        /** Completes when the locks are released, or a transaction has taken them over. */
        private final CompletableFuture<Void> released = new CompletableFuture<>();

        private boolean hasStarted;
        private boolean isFollowed;

        BlockingCall(LockScope scope, Optional<EnclosingTransactions> transactions, boolean untilCommit) {
            this.scope = scope;
            this.keeper = transactions.filter(any -> untilCommit && !scope.hasSomePermits());
            this.end = new WorkEnd(scope);
        }

        <T, E extends Exception> T run(LockedWork<T, E> work) throws E {
            scope.beginWork(end);
            hasStarted = true;
            end.setWorker(Thread.currentThread());
            try {
                return runChecked(work, scope);
            } finally {
                end.setWorker(null);
            }
        }

        <T> T follow(T value) {
            T result = ReturnedFutures.follow(value, scope, end, released);
            isFollowed = true;
            return result;
        }

        @Override
        public void close() {
            boolean isKept = false;
            try {
                if (!isFollowed) {
                    end.reach();
                }
                // Also after a failure: the caller may catch it, and commit what the work has written.
                isKept = hasStarted && keeper.isPresent() && keeper.get().keep(scope, scope.keys(), end.reached());
            } finally {
                if (isKept) {
                    scope.markKept();
                    released.complete(null);
                } else {
                    release();
                }
            }
        }

        private void release() {
            scope.released().thenRun(() -> released.complete(null));
            if (end.reached().isDone()) {
                scope.close();
            } else {
                scope.closeAfter(end);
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
        // The work may have filled the heap, so this is no place for the first run of a switch. See FullHeap.
        return ((HeldRun.Completed<T>) run).value();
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
                ReturnedFutures.passOutcome(
                        start(scope), scope, result, Futures::unwrap, scope::isValid, scope::closeAsync);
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

        private CompletionStage<T> start(LockScope scope) {
            List<Registration> borrowed =
                    scope.leases().stream().map(SelfWaits::borrow).toList();
            try (WorkInterrupter interrupter = WorkInterrupter.begin();
                    Registration loss = scope.onLost(Urgent.task(interrupter::interrupt))) {
                Objects.requireNonNull(loss);
                return Objects.requireNonNull(
                        runChecked(work, scope), "the work of withLockAsync must return a future");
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
