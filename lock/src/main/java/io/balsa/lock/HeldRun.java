package io.balsa.lock;

import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * The result of an action that needs a lock for its whole run, see {@link WhileHeld}.
 *
 * @param <T> the type of the action's result
 */
public sealed interface HeldRun<T> {
    /**
     * The action ended while the lock was still held.
     *
     * @param value the action's result; may be null
     */
    record Completed<T>(T value) implements HeldRun<T> {}

    /**
     * The action failed while the lock was still held.
     *
     * @param failure the action's exception
     */
    record Failed<T>(Throwable failure) implements HeldRun<T> {}

    /**
     * The lock was lost before the action ended.
     *
     * @param key the key of the lock
     * @param started whether the action was started
     * @param value the action's result, if it ended normally in spite of the interrupt
     * @param failure the action's exception, if it failed; usually an interrupt or a cancellation
     */
    record Lost<T>(String key, boolean started, Optional<T> value, Optional<Throwable> failure) implements HeldRun<T> {}

    /** Whether the lock was held until the action ended or failed. */
    default boolean isHeldToTheEnd() {
        return !(this instanceof Lost);
    }

    /**
     * The action's result.
     *
     * @throws LockLostException if the lock was lost before the action ended
     * @throws CompletionException if the action failed, with its failure as the cause
     */
    default T orElseThrow() {
        return switch (this) {
            case Completed<T> completed -> completed.value();
            case Failed<T> failed -> throw new CompletionException(failed.failure());
            case Lost<T> lost -> throw LockLostException.of(lost);
        };
    }
}
