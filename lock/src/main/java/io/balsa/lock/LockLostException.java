package io.balsa.lock;

import io.balsa.raft.internal.client.Futures;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/**
 * A lock was lost while its holder still worked: its time ended, another holder got it, or its session ended. Work after the loss
 * may have overlapped with the next holder's.
 *
 * <p>The work may have taken effect nevertheless, so check the {@link #outcome} before a retry.
 */
public final class LockLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** What had become of the work when the exception was created. */
    public enum Outcome {
        /** It was never called, so a retry is safe. */
        NOT_STARTED("; the work has not started"),
        /** Asynchronous work had not finished; see {@link LockLostException#whenFinished}. */
        RUNNING("; the work is still running, see whenFinished()"),
        /** It returned {@link LockLostException#result}. A retry would repeat it, unless an enclosing transaction is rolled back. */
        RETURNED("; the work has returned, so a retry would repeat it, unless its transaction is rolled back"),
        /** It threw the exception's cause. What it did before that is not undone. */
        FAILED("; the work has failed, and may be partly done"),
        /** Balsa did not run the work, as with {@link ThreadBoundLock}, or it was cancelled, which does not stop running code. */
        UNKNOWN("");

        private final String explanation;

        Outcome(String explanation) {
            this.explanation = explanation;
        }
    }

    private final String key;
    private final Outcome outcome;
    private transient Object result;
    private transient CompletableFuture<LockLostException> finished;

    /** A loss with the outcome {@link Outcome#UNKNOWN}. */
    public LockLostException(String key) {
        this(key, null, Outcome.UNKNOWN);
    }

    /** @param revocation why this process took the lock away, or null */
    private LockLostException(String key, String revocation, Outcome outcome) {
        super("the lock '" + key + "' was lost before " + reason(revocation) + outcome.explanation);
        this.key = key;
        this.outcome = outcome;
    }

    private static String reason(String revocation) {
        return revocation != null
                ? "its work had finished: " + revocation
                : "it was released; another holder may have worked at the same time;"
                        + " let the protected resource refuse older fencing tokens";
    }

    /** The exception for a run that lost its lock. A failure of the work becomes the cause. */
    public static LockLostException of(HeldRun.Lost<?> run) {
        return of(
                run.key(),
                null,
                run.started(),
                run.value().orElse(null),
                run.failure().orElse(null));
    }

    static LockLostException of(String key, String revocation, boolean started, Object value, Throwable failure) {
        LockLostException lost =
                new LockLostException(key, revocation, started ? outcomeOf(failure) : Outcome.NOT_STARTED);
        if (failure == null) {
            lost.result = value;
        } else {
            lost.initCause(failure);
        }
        return lost;
    }

    private static Outcome outcomeOf(Throwable failure) {
        if (failure == null) {
            return Outcome.RETURNED;
        }
        return failure instanceof CancellationException ? Outcome.UNKNOWN : Outcome.FAILED;
    }

    static LockLostException whileRunning(String key, String revocation, CompletableFuture<?> work) {
        LockLostException lost = new LockLostException(key, revocation, Outcome.RUNNING);
        lost.finished = work.handle((value, failure) -> of(key, revocation, true, value, Futures.unwrap(failure)));
        return lost;
    }

    /** The key that was lost. If it is not one of your call's keys, the exception and its outcome belong to a nested call. */
    public String key() {
        return key;
    }

    /** Whether the work began, and how it finished. */
    public Outcome outcome() {
        return outcome;
    }

    /** The result of work that {@linkplain Outcome#RETURNED returned}; otherwise empty, as for null. It is not serialized. */
    public Optional<Object> result() {
        return Optional.ofNullable(result);
    }

    /**
     * Completes with the final outcome of work that is {@linkplain Outcome#RUNNING running}, once it has finished and its other locks are
     * released. For any other outcome, or after deserialization, it is already complete with this exception. Cancelling it stops nothing.
     */
    public CompletableFuture<LockLostException> whenFinished() {
        return finished == null ? CompletableFuture.completedFuture(this) : finished.copy();
    }
}
