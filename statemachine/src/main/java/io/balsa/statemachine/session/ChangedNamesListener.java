package io.balsa.statemachine.session;

import io.balsa.raft.internal.client.Redelivery;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Calls an application's listener with the changed names of a {@link KeyValueCache}. A name on which it has thrown is
 * delivered alone until the listener accepts it, so that one bad value does not hold back the others.
 *
 * <p>The owner makes one call at a time; any thread may close it.
 */
final class ChangedNamesListener implements Consumer<Set<String>> {
    private final Consumer<? super Set<String>> listener;
    private final Consumer<Runnable> inTurn;
    private final Redelivery redelivery;

    /** The names that the listener has not accepted since their last change. Used only in the owner's turn. */
    private final SequencedSet<String> failed = new LinkedHashSet<>();

    /** The failed names that the current round of retries has not reached yet. Used only in the owner's turn. */
    private final SequencedSet<String> due = new LinkedHashSet<>();

    /** The last failure of the current round of retries, or null. Used only in the owner's turn. */
    private Throwable retryFailure;

    private volatile boolean isClosed;

    /**
     * @param subject what the listener follows, for the log
     * @param inTurn runs a task between the owner's calls, or drops it if the owner is closed
     */
    ChangedNamesListener(String subject, Consumer<? super Set<String>> listener, Consumer<Runnable> inTurn) {
        this.listener = listener;
        this.inTurn = inTurn;
        this.redelivery = new Redelivery(subject, this::retryAll);
    }

    @Override
    public void accept(Set<String> names) {
        List<String> failedBefore = names.stream().filter(failed::contains).toList();
        Set<String> others = new TreeSet<>(names);
        failedBefore.forEach(others::remove);
        if (!others.isEmpty()) {
            deliver(Collections.unmodifiableSet(others)).ifPresent(redelivery::failed);
        }
        for (String name : failedBefore) {
            deliverAlone(name).ifPresent(redelivery::failed);
        }
    }

    /** Takes one turn per name, so that new changes are delivered in between. */
    private void retryAll() {
        inTurn.accept(() -> due.addAll(failed));
        AtomicBoolean hasRetried = new AtomicBoolean();
        do {
            hasRetried.set(false);
            inTurn.accept(() -> hasRetried.set(retryNext()));
        } while (hasRetried.get());
    }

    /** Returns false at the end of the round. The backoff starts only then, or a slow listener would get no pause. */
    private boolean retryNext() {
        if (!due.isEmpty()) {
            deliverAlone(due.getFirst()).ifPresent(failure -> retryFailure = failure);
            return true;
        }
        if (retryFailure != null) {
            redelivery.failed(retryFailure);
            retryFailure = null;
        }
        return false;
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
