package io.balsa.statemachine.session;

import io.balsa.raft.internal.client.Redelivery;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Calls an application's listener with the changed names of a {@link KeyValueCache}, and retries those on which it has
 * thrown. Either the listener is down or a value is bad, and only further calls show which. So a round of retries
 * begins with one call for all failed names. If that fails, the names take turns alone, until a few have failed.
 *
 * <p>The owner makes one call at a time; any thread may close it.
 */
final class ChangedNamesListener implements Consumer<Set<String>> {
    /** A round ends when this many names in a row have failed alone, since the listener is then probably down. */
    private static final int MAX_SINGLE_FAILURES = 3;

    private final Consumer<? super Set<String>> listener;
    private final Executor threads;
    private final Consumer<Runnable> inTurn;
    private final Redelivery redelivery;

    /**
     * The names that the listener has not accepted since their last change. One that fails alone moves to the end, so
     * that later rounds reach the others. Used only in the owner's turn, like the fields of the round.
     */
    private final SequencedSet<String> failed = new LinkedHashSet<>();

    /** The failed names that the current round has not tried alone yet. */
    private final SequencedSet<String> due = new LinkedHashSet<>();

    /** Whether the next retry delivers all due names in one call. */
    private boolean retriesTogether;

    /** Whether the listener has accepted a single name in the current round. */
    private boolean hasAcceptedSingle;

    private int singleFailures;

    /** The last failure of the current round, or null. */
    private Throwable retryFailure;

    /** Whether a call of {@link #retryNext} is waiting for its turn. */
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

    /** The names that have failed before get a call of their own, since they may fail again. */
    @Override
    public void accept(Set<String> names) {
        Map<Boolean, List<String>> byFailure = names.stream().collect(Collectors.partitioningBy(failed::contains));
        deliverChange(byFailure.get(false));
        deliverChange(byFailure.get(true));
    }

    private void deliverChange(List<String> names) {
        Optional<Throwable> failure = deliver(names);
        if (names.size() == 1) {
            failure.ifPresent(redelivery::failed);
        } else if (failure.isPresent()) {
            retryFailure = failure.get();
            // Most of them may be good, so they wait neither for the backoff nor for earlier failed names.
            new TreeSet<>(names).reversed().forEach(due::addFirst);
            beginRound();
        }
    }

    private void retryAll() {
        due.addAll(failed);
        retriesTogether = true;
        beginRound();
    }

    private void beginRound() {
        hasAcceptedSingle = false;
        singleFailures = 0;
        requestTurn();
    }

    /** Each retry takes a turn of its own, so that new changes are delivered in between. */
    private void requestTurn() {
        if (!isTurnRequested) {
            threads.execute(() -> inTurn.accept(this::retryNext));
            isTurnRequested = true;
        }
    }

    private void retryNext() {
        isTurnRequested = false;
        if (isClosed || due.isEmpty() || singleFailures == MAX_SINGLE_FAILURES) {
            endRound();
            return;
        }
        boolean isTogether = retriesTogether && due.size() > 1;
        retriesTogether = false;
        if (isTogether) {
            deliver(List.copyOf(due)).ifPresent(failure -> retryFailure = failure);
        } else {
            retryAlone(due.removeFirst());
        }
        requestTurn();
    }

    private void retryAlone(String name) {
        Optional<Throwable> failure = deliver(List.of(name));
        if (failure.isPresent()) {
            retryFailure = failure.get();
            singleFailures++;
            failed.addLast(name);
            return;
        }
        singleFailures = 0;
        if (!hasAcceptedSingle) {
            hasAcceptedSingle = true;
            // The listener may have recovered during this round.
            retriesTogether = true;
        }
    }

    /** The backoff starts only now, or a slow listener would get no pause. */
    private void endRound() {
        due.clear();
        retriesTogether = false;
        if (retryFailure != null) {
            redelivery.failed(retryFailure);
            retryFailure = null;
        }
    }

    /** Returns what the listener has thrown. */
    private Optional<Throwable> deliver(List<String> names) {
        if (names.isEmpty() || isClosed) {
            return Optional.empty();
        }
        Set<String> sorted = Collections.unmodifiableSet(new TreeSet<>(names));
        try {
            listener.accept(sorted);
        } catch (Throwable failure) {
            // Kotlin throws checked exceptions undeclared, and a failed assertion is an error.
            failed.addAll(sorted);
            return Optional.of(failure);
        }
        names.forEach(failed::remove);
        names.forEach(due::remove);
        return Optional.empty();
    }

    /** Retries no name from now on. */
    void close() {
        isClosed = true;
        redelivery.close();
    }
}
