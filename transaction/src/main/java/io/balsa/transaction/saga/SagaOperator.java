package io.balsa.transaction.saga;

import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.session.StateClient;
import io.balsa.transaction.internal.proto.SagaRecord;
import io.balsa.transaction.saga.SagaStore.Stored;
import java.util.Comparator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Shows the sagas of all applications, and decides about those that wait for a human. For tools; an application has {@link Sagas}.
 *
 * <p>Its user needs the right {@code read saga/}, and {@code write saga/} for {@link #retry} and {@link #compensate}. Exceptions of the cluster are those
 * of {@link StateClient}. Thread-safe.
 */
public final class SagaOperator {
    private static final Comparator<SagaInfo> WAITING_FIRST = Comparator.<SagaInfo, Boolean>comparing(
                    saga -> saga.state() != SagaState.WAITING)
            .thenComparing(saga -> saga.state().hasEnded())
            .thenComparing(SagaInfo::started);

    private final SagaStore store;

    /** @param client not closed with this object */
    public SagaOperator(StateClient client) {
        store = new SagaStore(client.keyValues(), client);
    }

    /**
     * Lists sagas: those that wait for a human first, then those that are under way, then those that have ended, and the oldest first.
     *
     * @param name of the definition; empty for all of them
     * @param withEnded whether the list has sagas that have ended
     * @param most the largest number of sagas
     */
    public List<SagaInfo> list(String name, boolean withEnded, int most) {
        return SagaStore.await(listAsync(name, withEnded, most));
    }

    /** Like {@link #list}. */
    public CompletableFuture<List<SagaInfo>> listAsync(String name, boolean withEnded, int most) {
        return listAsync(name, withEnded, most, UnaryOperator.identity());
    }

    /** Like {@link #listAsync}, but {@link SagaInfo#input} and {@link SagaInfo#data} are empty, so that the list takes little memory. */
    public CompletableFuture<List<SagaInfo>> listWithoutDataAsync(String name, boolean withEnded, int most) {
        return listAsync(name, withEnded, most, SagaOperator::withoutData);
    }

    /**
     * Reads one page of the sagas that have not ended: those that wait for a human first, and then by name and id.
     *
     * @param prefix of {@code name/id}, such as {@code ord} or {@code order/47}; empty for all sagas
     * @param after the {@link SagaPage#cursor} of the previous page; empty for the first page
     * @param limit the maximum number of sagas, at least 1
     * @param onlyWaiting whether to list only those that wait for a human
     */
    public CompletableFuture<SagaPage> pageAsync(String prefix, String after, int limit, boolean onlyWaiting) {
        if (limit <= 0) {
            throw new IllegalArgumentException("the limit must be positive, not " + limit);
        }
        return new SagaSearch(store, prefix, after, limit).run(onlyWaiting, SagaOperator::withoutData);
    }

    private static SagaRecord withoutData(SagaRecord record) {
        return record.toBuilder().clearInput().clearData().build();
    }

    /** Reads one definition after the other, and keeps only the first sagas, so that its memory does not grow with the definitions. */
    private CompletableFuture<List<SagaInfo>> listAsync(
            String name, boolean withEnded, int most, UnaryOperator<SagaRecord> kept) {
        CompletableFuture<List<String>> names =
                name.isEmpty() ? store.definitions() : CompletableFuture.completedFuture(List.of(name));
        return names.thenCompose(found -> {
            CompletableFuture<List<SagaInfo>> first = CompletableFuture.completedFuture(List.of());
            for (String saga : found) {
                first = first.thenCompose(before -> (withEnded
                                ? store.recordsOfAll(saga, most, kept)
                                : store.recordsOfOpen(saga, most, kept))
                        .thenApply(records -> Stream.concat(
                                        before.stream(), records.stream().map(SagaInfo::new))
                                .sorted(WAITING_FIRST)
                                .limit(most)
                                .toList()));
            }
            return first;
        });
    }

    /** Reads a saga; empty if there is none with this id, or not any more. */
    public Optional<SagaInfo> find(String name, String id) {
        return SagaStore.await(findAsync(name, id));
    }

    /** Like {@link #find}. */
    public CompletableFuture<Optional<SagaInfo>> findAsync(String name, String id) {
        return store.read(name, id).thenApply(found -> found.map(stored -> new SagaInfo(stored.record())));
    }

    /**
     * Lets a saga that waits for a human try again what has failed.
     *
     * @throws NoSuchElementException if there is no such saga
     * @throws SagaRefusedException if it does not wait
     */
    public SagaInfo retry(String name, String id) {
        return SagaStore.await(retryAsync(name, id));
    }

    /** Like {@link #retry}. */
    public CompletableFuture<SagaInfo> retryAsync(String name, String id) {
        return change(name, id, SagaProgress::retried);
    }

    /**
     * Lets a saga that waits for a human go on after what has failed, since a human has done it. That is a step, or a compensation.
     *
     * @throws NoSuchElementException if there is no such saga
     * @throws SagaRefusedException if it does not wait
     */
    public SagaInfo skip(String name, String id) {
        return SagaStore.await(skipAsync(name, id));
    }

    /** Like {@link #skip}. */
    public CompletableFuture<SagaInfo> skipAsync(String name, String id) {
        return change(
                name,
                id,
                record -> SagaProgress.doneByHand(
                        record, SystemClock.INSTANCE.timeOfDay().toEpochMilli()));
    }

    /**
     * Lets a saga undo what it has done. A step that is under way ends first. If the saga waits since a final step has failed, that step and those
     * before it that are final stay as they are; all others are undone.
     *
     * @throws NoSuchElementException if there is no such saga
     * @throws SagaRefusedException if it has ended, or if a final step may be under way
     */
    public SagaInfo compensate(String name, String id) {
        return SagaStore.await(compensateAsync(name, id));
    }

    /** Like {@link #compensate}. */
    public CompletableFuture<SagaInfo> compensateAsync(String name, String id) {
        return change(
                name,
                id,
                record -> SagaProgress.compensated(
                        record, SystemClock.INSTANCE.timeOfDay().toEpochMilli()));
    }

    /** Tries again if a runner has changed the saga meanwhile. */
    private CompletableFuture<SagaInfo> change(String name, String id, UnaryOperator<SagaRecord> change) {
        return store.read(name, id).thenCompose(found -> {
            Stored before = found.orElseThrow(() -> SagaEnds.missing(name, id));
            if (!SagaProgress.isKnown(before.record())) {
                throw new SagaRefusedException(SagaProgress.nameOf(before.record())
                        + " was written by a newer version of Balsa; use a command of that version");
            }
            SagaRecord after = change.apply(before.record());
            if (after.equals(before.record())) {
                return CompletableFuture.completedFuture(new SagaInfo(after));
            }
            return store.replaceAndSignal(before, after)
                    .thenCompose(written -> written.isPresent()
                            ? CompletableFuture.completedFuture(new SagaInfo(after))
                            : change(name, id, change));
        });
    }
}
