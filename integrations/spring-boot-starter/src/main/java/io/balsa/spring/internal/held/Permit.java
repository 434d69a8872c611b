package io.balsa.spring.internal.held;

import io.balsa.lock.ThreadBoundLock;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.statemachine.session.Registration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;

/**
 * One call's share of a lock or leadership, bound to no thread. Until it is released, the lock is kept, the next leader does not begin, and
 * the shutdown of the application waits. Thread-safe.
 */
public final class Permit {
    private final Held held;
    private final Works works;
    private final Supplier<CompletableFuture<?>> onRelease;
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final CompletableFuture<RuntimeException> revoked = new CompletableFuture<>();
    private volatile boolean wasLostBeforeStart;

    /**
     * @param onRelease runs once; its future completes when others can acquire the lock
     * @param interruption why the call is to stop when the works are interrupted
     */
    Permit(Held held, Works works, Supplier<CompletableFuture<?>> onRelease, Supplier<RuntimeException> interruption) {
        this.held = held;
        this.works = works;
        this.onRelease = onRelease;
        works.follow(released, () -> revoke(interruption.get()));
    }

    public Held held() {
        return held;
    }

    /** Completed with the reason when the call is to stop: at shutdown, when the leadership ends, or by {@link #revoke}. */
    public CompletableFuture<RuntimeException> revoked() {
        return revoked;
    }

    /** Asks the call to stop. The application's handlers run on another thread, since they may block. */
    public void revoke(RuntimeException reason) {
        ApplicationThreads.shared().execute(() -> revoked.complete(reason));
    }

    /**
     * Runs the body of an asynchronous method on the calling thread, which is interrupted if the lock is lost meanwhile.
     *
     * @param outer the locks of the callers, innermost first; nested calls reenter them
     */
    public Object proceed(MethodInvocation call, List<Held> outer) throws Throwable {
        List<Registration> borrowed =
                held.leases().stream().map(ThreadBoundLock::workUnder).toList();
        try (Works.Work work = works.begin();
                Registration loss = work.interruptOnLoss(held);
                Registration scope = HeldByThread.enter(held, outer)) {
            Objects.requireNonNull(loss);
            Objects.requireNonNull(scope);
            if (!held.isValid()) {
                wasLostBeforeStart = true;
                throw held.lostBeforeStart();
            }
            return call.proceed();
        } finally {
            borrowed.forEach(Registration::close);
        }
    }

    /**
     * What the caller gets for work that has ended. Call it before {@link #release}.
     *
     * @param failure of the work, or null
     * @return null if the work succeeded under its lock
     */
    public Throwable outcome(Object value, Throwable failure) {
        // The lease of a leader that resigns is invalid at once, but the next leader waits for this work.
        boolean isDoneAsLeader = failure == null && held instanceof Term;
        return held.isValid() || isDoneAsLeader || wasLostBeforeStart ? failure : held.lostAfter(value, failure);
    }

    /**
     * Releases the permit, and the lock if this was its last use. Further calls do nothing.
     *
     * @return completes normally when the cluster has responded, or has failed to; the release is then retried in the background
     */
    public CompletableFuture<Void> release() {
        if (!isReleased.compareAndSet(false, true)) {
            return CompletableFuture.completedFuture(null);
        }
        try {
            return onRelease.get().handle((value, failure) -> null);
        } finally {
            released.complete(null);
        }
    }

    /** Releases the permits together, so that the timeouts of an outage don't add up. */
    public static CompletableFuture<Void> releaseAll(List<Permit> permits) {
        return CompletableFuture.allOf(permits.stream().map(Permit::release).toArray(CompletableFuture[]::new));
    }
}
