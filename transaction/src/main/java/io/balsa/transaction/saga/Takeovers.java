package io.balsa.transaction.saga;

import static io.balsa.statemachine.transaction.Transactions.lock;

import io.balsa.raft.internal.base.logging.Log;
import io.balsa.statemachine.session.Locks;
import io.balsa.transaction.internal.proto.SagaRecord;
import io.balsa.transaction.saga.SagaStore.Stored;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gives a runner the sagas that no living process executes, the oldest first: those of dead runners, and those that wait in the cluster. A scan costs
 * one read per definition and per runner that has sagas. Thread-safe.
 */
final class Takeovers {
    private static final Log LOG = Log.of(Takeovers.class);
    private static final int PAGE = 1_000;
    /** So many sagas are taken over in parallel. */
    private static final int BATCH = 32;

    private final SagaRunner runner;
    private final Map<String, Saga<?>> definitions;
    private final SagaStore store;
    private final Locks locks;
    private final Executor executor;
    private final SagaCounts counts;

    /** Requests for a scan since the current one began; 0 if none is in flight. */
    private final AtomicInteger requests = new AtomicInteger();

    private volatile boolean hasBacklog;

    /** @param executor may block */
    Takeovers(
            SagaRunner runner,
            Map<String, Saga<?>> definitions,
            SagaStore store,
            Locks locks,
            Executor executor,
            SagaCounts counts) {
        this.runner = runner;
        this.definitions = definitions;
        this.store = store;
        this.locks = locks;
        this.executor = executor;
        this.counts = counts;
    }

    /** Whether sagas are known to wait for a place. New ones must not overtake them. */
    boolean hasBacklog() {
        return hasBacklog;
    }

    /** A saga was started without a runner. */
    void queued() {
        hasBacklog = true;
        scanSoon();
    }

    void scanSoon() {
        if (requests.getAndIncrement() == 0) {
            executor.execute(this::scanWhileRequested);
        }
    }

    private void scanWhileRequested() {
        int served;
        do {
            served = requests.get();
            try {
                runner.lockIfHasCapacity().ifPresent(held -> hasBacklog = !scan(SagaKeys.runnerOf(held.name())));
            } catch (RuntimeException failure) {
                hasBacklog = false;
                LOG.warn("can't look for the sagas of other processes now: {}", failure.toString());
            }
        } while (requests.addAndGet(-served) > 0);
    }

    /** Returns false if the runner's capacity ended the scan. */
    private boolean scan(String own) {
        Queue<Cursor> cursors = new PriorityQueue<>(Comparator.comparing(Cursor::head));
        for (String saga : definitions.keySet()) {
            for (String owner : SagaStore.await(store.runners(saga))) {
                // It may own sagas without knowing it, if the response was lost to the request that gave them to it.
                if (owner.equals(own)
                        || owner.equals(SagaKeys.NO_RUNNER)
                        || !locks.show(SagaKeys.lockOf(owner)).isHeld()) {
                    new Cursor(saga, SagaKeys.running(saga, owner)).addTo(cursors);
                }
            }
        }
        while (!cursors.isEmpty()) {
            if (runner.lockIfHasCapacity().isEmpty()) {
                return false;
            }
            takeBatch(cursors);
        }
        return true;
    }

    /** Reserves all places before the first saga runs, so that each of them sees how many suspects there are. */
    private void takeBatch(Queue<Cursor> cursors) {
        Map<TakenSaga, String> places = new LinkedHashMap<>();
        try {
            while (places.size() < BATCH
                    && !cursors.isEmpty()
                    && runner.lockIfHasCapacity().isPresent()) {
                Cursor oldest = cursors.remove();
                String rest = oldest.rests.remove();
                runner.reserve(oldest.saga, SagaKeys.idIn(rest))
                        .ifPresent(place -> places.put(place, oldest.prefix + rest));
                oldest.addTo(cursors);
            }
        } finally {
            SagaStore.await(SagaStore.together(List.copyOf(places.keySet()), place -> fill(place, places.get(place))));
        }
    }

    /** Never fails: a record that can't be read or written, for example since a transaction has locked it, must not stop the scan. */
    private CompletableFuture<Void> fill(TakenSaga place, String besides) {
        return takeOver(place, besides)
                .exceptionally(failure -> {
                    LOG.warn(
                            "saga '{}/{}' can't be taken over now: {}",
                            place.name,
                            place.id,
                            Attempt.messageOf(failure));
                    return Optional.empty();
                })
                .thenAccept(taken ->
                        taken.ifPresentOrElse(stored -> runner.run(place, stored), () -> runner.release(place)));
    }

    private CompletableFuture<Optional<Stored>> takeOver(TakenSaga place, String besides) {
        return CompletableFuture.completedFuture(place)
                .thenCompose(same -> store.read(place.name, place.id))
                .thenCompose(found -> found.isPresent()
                        ? takeOver(place, besides, found.get())
                        : store.forget(place.name, place.id, besides).thenApply(forgotten -> Optional.empty()));
    }

    private CompletableFuture<Optional<Stored>> takeOver(TakenSaga place, String besides, Stored found) {
        SagaRecord record = found.record();
        // A record of a newer version is for a newer version of the application.
        if (!SagaProgress.isKnown(record) || !SagaKeys.besides(record).equals(Optional.of(besides))) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        if (record.getRunner().equals(place.runner())) {
            return CompletableFuture.completedFuture(Optional.of(found));
        }
        SagaRecord after = SagaProgress.takenOver(
                record, place.runner(), definitions.get(place.name).attemptsOfNextTask(record), runner.nowMillis());
        return store.takeOver(found, after, lock(place.lock.name()).isHeldBy(place.lock))
                .thenApply(written -> {
                    if (written.isPresent()) {
                        counts.tookOver();
                        runner.report(after, () -> "is taken over");
                        if (SagaProgress.crashedInAttempt(record)) {
                            counts.failed();
                        }
                        runner.wrote(after);
                    }
                    return written;
                });
    }

    /** The sagas of one definition and one runner. Their keys begin with the time of their start. */
    private final class Cursor {
        private final String saga;
        private final String prefix;
        private final Queue<String> rests = new ArrayDeque<>();
        private String last = "";
        private boolean hasMore = true;

        Cursor(String saga, String prefix) {
            this.saga = saga;
            this.prefix = prefix;
        }

        String head() {
            return rests.element();
        }

        /** Adds it unless it is at its end. */
        void addTo(Queue<Cursor> cursors) {
            if (rests.isEmpty() && hasMore) {
                // A runner with few free places needs few keys of a long queue.
                int size = last.isEmpty() ? BATCH : PAGE;
                List<String> page = SagaStore.await(store.restsOf(prefix, last, size));
                rests.addAll(page);
                hasMore = page.size() == size;
                last = hasMore ? page.get(size - 1) : last;
            }
            if (!rests.isEmpty()) {
                cursors.add(this);
            }
        }
    }
}
