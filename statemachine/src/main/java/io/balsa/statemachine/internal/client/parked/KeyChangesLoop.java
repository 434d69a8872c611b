package io.balsa.statemachine.internal.client.parked;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.network.client.ClientCluster;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.statemachine.internal.client.engine.Engine;
import io.balsa.statemachine.internal.client.reads.KeyPages;
import io.balsa.statemachine.internal.client.reads.PartialList;
import io.balsa.statemachine.internal.client.wire.Failures;
import io.balsa.statemachine.internal.client.wire.Wire;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.KeyEvents;
import io.balsa.statemachine.internal.proto.WatchKeys;
import io.balsa.statemachine.session.CompactedException;
import io.balsa.statemachine.session.KeyChange;
import io.balsa.statemachine.session.KeyChangeListener;
import io.balsa.statemachine.session.KeyChanges;
import io.balsa.statemachine.session.KeyInfo;
import io.balsa.statemachine.session.KeyRange;
import io.balsa.statemachine.session.KeyWatch;
import io.balsa.statemachine.session.PacedListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Lists the keys of a range, calls the listener, and then reads the changes after the revision of the list.
 *
 * <p>Any server can answer, since the revision says exactly which changes are needed. So no change is missed or reported twice when a server
 * fails.
 */
public final class KeyChangesLoop extends WatchLoop implements KeyWatch {
    private static final int MAX_EVENTS = 1000;

    /** Of a listener that takes each call. */
    static final CompletableFuture<Void> HAS_ROOM = CompletableFuture.completedFuture(null);

    private final KeyRange range;
    private final KeyChangeListener listener;
    private final Supplier<CompletableFuture<Void>> room;
    /** The listener has got everything up to here. 0 if a list is needed. */
    private volatile long revision;
    /** Why the next list is needed. */
    private KeyChanges.Kind reason = KeyChanges.Kind.FIRST_STATE;

    /** The number of events in the chunks so far of the entry after {@link #revision}. */
    private int chunkedEvents;

    /** Their changes, since a listener gets those of one entry together; null without chunks. */
    private PartialList<List<KeyChange>> chunkedChanges;

    private record Listed(List<KeyInfo> keys, long revision) {}

    /**
     * Creates a watch that has not begun.
     *
     * @param revision 0 to begin with a list
     * @param room completed normally while the listener takes another call. If it fails, the watch ends
     */
    KeyChangesLoop(
            Engine engine,
            KeyRange range,
            long revision,
            KeyChangeListener listener,
            Supplier<CompletableFuture<Void>> room) {
        super(engine, range.prefix(), "watch " + range, listener);
        if (range.limit() != Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "a watch has all keys of its range, not only the first " + range.limit());
        }
        if (range.isKeysOnly() && range.hasPrevious()) {
            throw new IllegalArgumentException(
                    "a watch without values has no previous ones; use either keysOnly() or withPrevious()");
        }
        this.range = range.isKeysOnly() ? range : range.withValues();
        this.revision = revision;
        this.listener = listener;
        this.room = room;
    }

    /** Starts a watch after a revision, or with a list if that is 0. */
    public static KeyWatch start(Engine engine, KeyRange range, long afterRevision, KeyChangeListener listener) {
        KeyChangesLoop watch = new KeyChangesLoop(engine, range, afterRevision, listener, () -> HAS_ROOM);
        watch.begin();
        return watch;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    void askNext() {
        CompletableFuture<Void> next = room.get();
        if (next != HAS_ROOM) {
            ask(next, ready -> {});
        } else if (revision > 0) {
            follow();
        } else if (listener instanceof PacedListener.OfKeys paced) {
            askListener(() -> paced.list(reason), listed -> revision = listed);
        } else {
            // A watch that begins after an acknowledged write must have it in the list.
            ask(list(reason == KeyChanges.Kind.FIRST_STATE ? range : range.atRevision(0)), this::tellList);
        }
    }

    @Override
    void beginAnew() {
        listAgain(KeyChanges.Kind.CLUSTER_RESTORED);
    }

    /** A list that the listener did not take keeps its reason. */
    @Override
    void redeliver() {
        listAgain(revision == 0 ? reason : KeyChanges.Kind.HISTORY_TOO_SHORT);
    }

    private void dropChunks() {
        chunkedEvents = 0;
        chunkedChanges = null;
    }

    @Override
    void advance(long index) {
        if (index > revision) {
            revision = index;
            if (listener instanceof PacedListener paced) {
                paced.onProgress(index);
            }
        }
    }

    /** @return empty if the cluster no longer has the revision of the range */
    private CompletableFuture<Optional<Listed>> list(KeyRange keys) {
        KeyPages pages = new KeyPages(engine(), keys, ReadConsistency.LINEARIZABLE);
        return pages.all().handle((all, failure) -> {
            if (failure == null) {
                return Optional.of(new Listed(all, pages.revision()));
            }
            if (Failures.unwrap(failure) instanceof CompactedException && keys.revision() != 0) {
                return Optional.empty();
            }
            throw new CompletionException(Failures.unwrap(failure));
        });
    }

    private void listAgain(KeyChanges.Kind why) {
        revision = 0;
        reason = why;
        dropChunks();
    }

    private void tellList(Optional<Listed> answer) {
        if (answer.isEmpty()) {
            listAgain(KeyChanges.Kind.HISTORY_TOO_SHORT);
            return;
        }
        Listed list = answer.get();
        List<KeyChange> all = list.keys().stream()
                .map(key -> new KeyChange(
                        KeyChange.Kind.WRITTEN, key.key(), Optional.of(key.shown()), Optional.empty(), key.revision()))
                .toList();
        listener.onChanges(new KeyChanges(reason, all, list.revision()));
        revision = list.revision();
    }

    private void follow() {
        WatchKeys query = WatchKeys.newBuilder()
                .setPrefix(range.prefix())
                .setOnlyThisKey(range.isOnlyOneKey())
                .setAfterRevision(revision)
                .setMaxEvents(MAX_EVENTS)
                .setWithPrevious(range.hasPrevious())
                .setKeysOnly(range.isKeysOnly())
                .setSkipEvents(chunkedEvents)
                .build();
        follow(chunkedEvents > 0 ? revision + 1 : revision, builder -> builder.setWatchKeys(query), this::tell);
    }

    private void tell(Answer answer) {
        if (answer.hasCompacted()) {
            // The log of a restored cluster begins beyond all indexes of one that was founded.
            boolean isRestored = ClientCluster.isLater(answer.getCompacted().getFirstAvailableIndex(), revision)
                    && !ClientCluster.isLater(revision, 0);
            listAgain(isRestored ? KeyChanges.Kind.CLUSTER_RESTORED : KeyChanges.Kind.HISTORY_TOO_SHORT);
            return;
        }
        KeyEvents events = answer.getKeyEvents();
        List<KeyChange> changes = events.getEventsList().stream()
                .filter(event -> range.contains(event.getKey()))
                .map(Wire::keyChange)
                .toList();
        if (events.hasChunk()) {
            if (!takeChunk(changes, events)) {
                listAgain(KeyChanges.Kind.HISTORY_TOO_SHORT);
                askAnew();
                return;
            }
        } else if (!changes.isEmpty()) {
            listener.onChanges(new KeyChanges(KeyChanges.Kind.CHANGES, changes, events.getThroughRevision()));
        }
        revision = Math.max(revision, events.getThroughRevision());
        if (room.get() != HAS_ROOM) {
            askAnew();
        }
    }

    /** Returns false if the changes of the entry do not fit into the heap. */
    private boolean takeChunk(List<KeyChange> changes, KeyEvents events) {
        boolean isLast = events.getChunk().getIsLast();
        long entry = events.getThroughRevision() + (isLast ? 0 : 1);
        if (chunkedEvents == 0) {
            chunkedChanges = new PartialList<>("a change for " + what(), new ArrayList<>());
        }
        List<KeyChange> gathered;
        try {
            gathered = chunkedChanges.get();
        } catch (NotAppliedException dropped) {
            return false;
        }
        chunkedEvents += events.getEventsCount();
        if (listener instanceof PacedListener.OfKeys paced) {
            paced.onChunk(new KeyChanges(KeyChanges.Kind.CHANGES, changes, entry), isLast);
        } else {
            gathered.addAll(changes);
            chunkedChanges.expectMore(changes.size(), events.getSerializedSize());
        }
        if (isLast) {
            List<KeyChange> all = List.copyOf(gathered);
            dropChunks();
            if (!all.isEmpty()) {
                listener.onChanges(new KeyChanges(KeyChanges.Kind.CHANGES, all, entry));
            }
        }
        return true;
    }
}
