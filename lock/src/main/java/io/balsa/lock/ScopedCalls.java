package io.balsa.lock;

import io.balsa.raft.client.ApplicationThreads;
import io.balsa.raft.client.Futures;
import io.balsa.raft.logging.Log;
import io.balsa.statemachine.session.Registration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the work of {@link DistributedLock#withLock} in a {@link LockScope}. */
// Each continuation passes its outcome to the caller's future.
@SuppressWarnings("FutureReturnValueIgnored")
final class ScopedCalls {
    private static final Log LOG = Log.of(ScopedCalls.class);
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private ScopedCalls() {}

    // The work throws only E and unchecked exceptions.
    @SuppressWarnings("unchecked")
    static <T, E extends Exception> T call(
            DistributedLock locks, Collection<String> keys, LockTimes times, LockedWork<T, E> work) throws E {
        Objects.requireNonNull(work, "work");
        try (LockScope scope = LockScope.acquire(locks, keys, times)) {
            HeldRun<T> run = WhileHeld.runWhileHeld(scope.asOneLease(), () -> work.run(scope));
            if (run instanceof HeldRun.Lost<T> lost) {
                throw scope.lost(lost.failure());
            }
            if (run instanceof HeldRun.Failed<T> failed) {
                throw (E) failed.failure();
            }
            T value = run.orElseThrow();
            if (value instanceof CompletionStage && !HAS_WARNED.getAndSet(true)) {
                LOG.warn(
                        "withLock releases {} without waiting for the future that its work returned; withLockAsync would wait",
                        keys);
            }
            return value;
        }
    }

    static <T> CompletableFuture<T> callAsync(
            DistributedLock locks,
            Collection<String> keys,
            LockTimes times,
            LockedWork<? extends CompletionStage<T>, ?> work) {
        Objects.requireNonNull(work, "work");
        LockScope scope = new LockScope(keys, times);
        CompletableFuture<T> result = new CompletableFuture<>();
        scope.acquireAsync(locks, result)
                .whenCompleteAsync(
                        (acquired, failure) -> {
                            if (failure != null || result.isDone()) {
                                finish(scope, result, null, failure);
                                return;
                            }
                            // The work's future is not cancelled: that would stop no code, and hide when the other keys
                            // can be released.
                            Registration loss =
                                    scope.onLost(() -> result.completeExceptionally(scope.lost(Optional.empty())));
                            start(scope, work).whenComplete((value, ofWork) -> {
                                loss.close();
                                Throwable cause = Futures.unwrap(ofWork);
                                finish(
                                        scope,
                                        result,
                                        value,
                                        scope.isValid() ? cause : scope.lost(Optional.ofNullable(cause)));
                            });
                        },
                        ApplicationThreads.shared());
        return result;
    }

    private static <T> CompletionStage<T> start(LockScope scope, LockedWork<? extends CompletionStage<T>, ?> work) {
        List<Registration> borrowed =
                scope.leases().stream().map(SelfWaits::borrow).toList();
        try {
            HeldRun<CompletionStage<T>> run = WhileHeld.runWhileHeld(
                    scope.asOneLease(),
                    () -> Objects.requireNonNull(work.run(scope), "the work of withLockAsync must return a future"));
            return run instanceof HeldRun.Lost<CompletionStage<T>> lost
                            && lost.value().isPresent()
                    ? lost.value().get()
                    : run.orElseThrow();
        } catch (Throwable failure) {
            return CompletableFuture.failedFuture(failure);
        } finally {
            borrowed.forEach(Registration::close);
        }
    }

    /** The caller continues after the release, so that it finds the locks free, as after a blocking call. */
    private static <T> void finish(LockScope scope, CompletableFuture<T> result, T value, Throwable failure) {
        scope.closeAsync().thenRun(() -> Futures.complete(result, value, failure));
    }
}
