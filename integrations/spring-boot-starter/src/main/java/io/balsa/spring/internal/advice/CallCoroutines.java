package io.balsa.spring.internal.advice;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import kotlin.Unit;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.ThreadContextElement;

/**
 * The coroutines of one call of a suspend function. Spring runs that as a {@code Mono}, which gives no signal when a cancelled coroutine has
 * really finished. As an element of the coroutine context, this class sees each job before it runs. Loaded only for suspend functions. Thread-safe.
 */
final class CallCoroutines extends AbstractCoroutineContextElement implements ThreadContextElement<Unit> {
    private final Set<Job> running = ConcurrentHashMap.newKeySet();

    /** Each has its own key, so that a nested call does not replace the element of its caller. */
    private CallCoroutines() {
        super(new CoroutineContext.Key<CallCoroutines>() {});
    }

    /**
     * Replaces the continuation among the arguments of a suspend function by one that has such an element.
     *
     * @return calls {@link #stopped}
     */
    static Supplier<CompletableFuture<Void>> observe(Object[] arguments) {
        CallCoroutines coroutines = new CallCoroutines();
        Continuation<?> caller = (Continuation<?>) arguments[arguments.length - 1];
        CoroutineContext context = caller.getContext().plus(coroutines);
        arguments[arguments.length - 1] = new Continuation<Object>() {
            @Override
            public CoroutineContext getContext() {
                return context;
            }

            @Override
            public void resumeWith(Object result) {
                caller.resumeWith(result);
            }
        };
        return coroutines::stopped;
    }

    /** Completes when no cancelled coroutine runs any more. Those that the function has launched in a scope of their own are not awaited. */
    private CompletableFuture<Void> stopped() {
        for (Job job : running) {
            if (job.isCancelled() && !job.isCompleted()) {
                CompletableFuture<Void> completed = new CompletableFuture<>();
                onCompletion(job, () -> completed.complete(null));
                return completed.thenCompose(done -> stopped());
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Unit updateThreadContext(CoroutineContext context) {
        Job job = context.get(Job.Key);
        if (job != null && running.add(job)) {
            onCompletion(job, () -> running.remove(job));
        }
        return Unit.INSTANCE;
    }

    @Override
    public void restoreThreadContext(CoroutineContext context, Unit state) {}

    private static void onCompletion(Job job, Runnable action) {
        job.invokeOnCompletion(failure -> {
            action.run();
            return Unit.INSTANCE;
        });
    }
}
