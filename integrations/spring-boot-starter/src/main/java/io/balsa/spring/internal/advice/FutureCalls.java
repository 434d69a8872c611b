package io.balsa.spring.internal.advice;

import io.balsa.raft.internal.client.Futures;
import io.balsa.raft.internal.platform.pools.ThreadShortage;
import io.balsa.spring.internal.held.Held;
import io.balsa.spring.internal.held.HeldByThread;
import io.balsa.spring.internal.held.Permit;
import io.balsa.statemachine.session.Registration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.core.task.TaskDecorator;

/** Guards methods that return a {@link CompletableFuture}, without blocking their callers. */
// Each continuation passes its outcome to the caller's future.
@SuppressWarnings("FutureReturnValueIgnored")
final class FutureCalls {
    private FutureCalls() {}

    /**
     * Runs the method once it is admitted. If the caller cancels the result before, the method never runs.
     *
     * @param decorator carries the caller's context to the thread that runs the method
     */
    static CompletableFuture<Object> guard(MethodInvocation call, Admission admission, TaskDecorator decorator) {
        List<Held> outer = HeldByThread.all();
        CompletableFuture<Object> result = new CompletableFuture<>();
        CompletableFuture<Permit> granted = new CompletableFuture<>();
        Runnable body = () -> run(call, granted.join(), outer, result);
        Runnable decorated = decorator.decorate(body);
        // A nested call is admitted at once. A decorator would clear the context of its caller afterwards.
        AtomicReference<Thread> caller = new AtomicReference<>(Thread.currentThread());
        CompletableFuture<Optional<Permit>> request = new CompletableFuture<>();
        request.whenComplete((permit, failure) -> {
            if (failure != null) {
                result.completeExceptionally(Futures.unwrap(failure));
            } else if (permit.isEmpty()) {
                result.complete(Skipped.value(call.getMethod()));
            } else {
                granted.complete(permit.get());
                try {
                    (Thread.currentThread().equals(caller.get()) ? body : decorated).run();
                } catch (RuntimeException | Error ofDecorator) {
                    finish(permit.get(), result, null, ofDecorator);
                }
            }
        });
        result.whenComplete((value, failure) -> request.cancel(false));
        try {
            admission.request(outer, request);
        } catch (RuntimeException failure) {
            request.completeExceptionally(failure);
        }
        caller.set(null);
        return result;
    }

    private static void run(MethodInvocation call, Permit permit, List<Held> outer, CompletableFuture<Object> result) {
        try {
            if (!result.isDone() && permit.proceed(call, outer) instanceof CompletionStage<?> work) {
                follow(work, permit, result);
            } else {
                finish(permit, result, null, null);
            }
        } catch (Throwable failure) {
            finish(permit, result, null, failure);
        }
    }

    /**
     * Keeps a permit until the work completes, even if the caller cancels its own future: cancelling a future does not stop the code behind
     * it, which would then run beside the next holder. When the lock is lost, the work is cancelled, if that is possible.
     */
    static void follow(CompletionStage<?> work, Permit permit, CompletableFuture<Object> result) {
        // On a thread of its own: the caller's continuations may block, and all threads of a pool may be blocked
        // already.
        Registration loss = permit.held()
                .onLost(() -> ThreadShortage.startThread("balsa-lock-lost", () -> {
                    if (work instanceof CompletableFuture<?> future) {
                        future.cancel(true);
                    }
                    result.completeExceptionally(permit.held().lost());
                }));
        work.whenComplete((value, failure) -> {
            loss.close();
            finish(permit, result, value, failure);
        });
    }

    /** The caller continues after the release, so that it finds the lock free, as after a blocking call. */
    private static void finish(Permit permit, CompletableFuture<Object> result, Object value, Throwable failure) {
        Throwable outcome = permit.outcome(value, failure == null ? null : Futures.unwrap(failure));
        permit.release().thenRun(() -> Futures.complete(result, value, outcome));
    }
}
