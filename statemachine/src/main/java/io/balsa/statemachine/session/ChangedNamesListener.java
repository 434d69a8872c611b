package io.balsa.statemachine.session;

import io.balsa.raft.internal.client.Redelivery;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Calls an application's listener with the changed names of a {@link KeyValueCache}. A name on which it has thrown is
 * delivered alone until the listener accepts it, so that one bad value does not hold back the others.
 *
 * <p>The owner makes one call at a time; any thread may close it.
 */
final class ChangedNamesListener implements Consumer<Set<String>> {
    private final Consumer<? super Set<String>> listener;
    private final Executor threads;
    private final Consumer<Runnable> inTurn;
    private final Redelivery redelivery;

    /** The names that the listener has not accepted since their last change. Used only in the owner's turn. */
    private final SequencedSet<String> failed = new LinkedHashSet<>();

    /** The failed names that the current round of retries has not reached yet. Used only in the owner's turn. */
    private final SequencedSet<String> due = new LinkedHashSet<>();

    /** The last failure of the current round of retries, or null. Used only in the owner's turn. */
    private Throwable retryFailure;

    /** Whether a call of {@link #retryNext} is waiting for its turn. Used only in the owner's turn. */
    private boolean isTurnRequested;

    private volatile boolean isClosed;

    /**
     * @param subject what the listener follows, for the log
     * @param threads runs the retries, which may block
     * @param inTurn runs a task between the owner's calls, or drops it if the owner is closed
     */
    ChangedNamesListener(
            String subject, Consumer<? super Set<String>> listener, Executor threads, Consumer<Runnable> inTurn) {
        this.listener = listener;
        this.threads = threads;
        this.inTurn = inTurn;
        this.redelivery = new Redelivery(subject, () -> inTurn.accept(this::retryAll));
    }

    @Override
    public void accept(Set<String> names) {
        List<String> failedBefore = names.stream().filter(failed::contains).toList();
        NavigableSet<String> others = new TreeSet<>(names);
        failedBefore.forEach(others::remove);
        if (!others.isEmpty()) {
            deliverTogether(others);
        }
        for (String name : failedBefore) {
            deliverAlone(name).ifPresent(redelivery::failed);
        }
    }

    private void deliverTogether(NavigableSet<String> names) {
        Optional<Throwable> failure = deliver(Collections.unmodifiableSet(names));
        failure.ifPresent(redelivery::failed);
        if (failure.isPresent() && names.size() > 1) {
            // Most of them may be good, so they wait neither for the backoff nor for earlier failed names.
            names.reversed().forEach(due::addFirst);
            requestTurn();
        }
    }

    private void retryAll() {
        due.addAll(failed);
        requestTurn();
    }

    /** Each retry takes a turn of its own, so that new changes are delivered in between. */
    private void requestTurn() {
        if (!isTurnRequested) {
            threads.execute(() -> inTurn.accept(this::retryNext));
            isTurnRequested = true;
        }
    }

    /** The backoff starts only at the end of a round, or a slow listener would get no pause. */
    private void retryNext() {
        isTurnRequested = false;
        if (!due.isEmpty()) {
            deliverAlone(due.getFirst()).ifPresent(failure -> retryFailure = failure);
            requestTurn();
        } else if (retryFailure != null) {
            redelivery.failed(retryFailure);
            retryFailure = null;
        }
    }

    private Optional<Throwable> deliverAlone(String name) {
        due.remove(name);
        failed.remove(name);
        return isClosed ? Optional.empty() : deliver(Set.of(name));
    }

    /** Returns what the listener has thrown. */
    private Optional<Throwable> deliver(Set<String> names) {
        try {
            listener.accept(names);
            return Optional.empty();
        } catch (Throwable failure) {
            // Kotlin throws checked exceptions undeclared, and a failed assertion is an error.
            failed.addAll(names);
            return Optional.of(failure);
        }
    }

    /** Retries no name from now on. */
    void close() {
        isClosed = true;
        redelivery.close();
    }
}
