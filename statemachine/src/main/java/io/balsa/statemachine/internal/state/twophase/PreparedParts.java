package io.balsa.statemachine.internal.state.twophase;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.core.InvariantViolation;
import io.balsa.statemachine.internal.proto.PreparePart;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.SnapshotPart;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.proto.TransactionId;
import io.balsa.statemachine.internal.state.keys.KeySpan;
import io.balsa.statemachine.internal.state.keys.KeyValueStore;
import io.balsa.statemachine.internal.state.tables.CounterKey;
import io.balsa.statemachine.internal.state.tables.HeapSize;
import io.balsa.statemachine.internal.state.tables.ParkedReads;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateTable;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores the parts of transactions over several groups that this group has prepared, and locks their keys and counters until they are finished.
 *
 * <p>A part locks all of its names at once, or is refused. So it never waits for a name while it holds another one.
 */
public final class PreparedParts {

    /**
     * A prepared part.
     *
     * @param index of the entry that has prepared it
     * @param user that has prepared it, as {@code AccessTable.ownerOf} says
     */
    public record Part(PreparePart command, long index, long sinceMillis, String user) {
        TransactionId id() {
            return command.getId();
        }

        /** The number of conditions and actions. */
        int steps() {
            return HeapSize.stepsOf(command);
        }
    }

    /** A key or counter that a part is about to change. */
    record Lock(String name, Part part) {}

    private final KeyValueStore keyValues;
    private final ParkedReads parkedReads;
    private final CommittedParts committed = new CommittedParts();
    private final Map<TransactionId, Part> parts = new HashMap<>();
    private final StateTable<Long, Part> byIndex = StateTable.sorted();

    private final PartLocks<String> keys = new PartLocks<>();
    private final PartLocks<CounterKey> counters = new PartLocks<>();
    private long bytes;
    private long steps;

    public PreparedParts(KeyValueStore keyValues, ParkedReads parkedReads) {
        this.keyValues = keyValues;
        this.parkedReads = parkedReads;
    }

    void add(Part part) {
        Invariant.check(parts.put(part.id(), part) == null, "a part is prepared once");
        Invariant.check(byIndex.put(part.index(), part) == null, "an entry prepares one part");
        bytes += part.command().getSerializedSize();
        steps += part.steps();
        Names names = Names.of(part);
        names.keys.forEach((key, isWritten) -> {
            keys.lock(key, isWritten, part.index());
            keyValues.pin(key, true);
        });
        names.counters.forEach((counter, isWritten) -> counters.lock(counter, isWritten, part.index()));
    }

    /** Removes a part with its locks, and answers the reads that have waited for it at the end of the entry. */
    void remove(Part part) {
        Invariant.check(parts.remove(part.id(), part), "a part is finished once");
        byIndex.remove(part.index());
        bytes -= part.command().getSerializedSize();
        steps -= part.steps();
        Names names = Names.of(part);
        names.keys.forEach((key, isWritten) -> {
            keys.unlock(key, isWritten);
            keyValues.pin(key, !keys.isFree(key, true));
            parkedReads.wake(new ParkedReads.UnlockedKeyTopic(key));
        });
        names.counters.forEach((counter, isWritten) -> {
            counters.unlock(counter, isWritten);
            parkedReads.wake(new ParkedReads.UnlockedCounterTopic(counter));
        });
        parkedReads.wake(ParkedReads.UnlockedKeyTopic.ANY);
    }

    /** The part of this transaction, or null. */
    Part find(TransactionId id) {
        return parts.get(id);
    }

    /** All parts in the order of their entries; a view. */
    Collection<Part> all() {
        return byIndex.values();
    }

    /** Fixes the current parts for a snapshot. */
    public SnapshotSection cut() {
        return byIndex.cut((index, part) -> List.of(recordOf(part)));
    }

    private static SnapshotRecord recordOf(Part part) {
        return SnapshotRecord.newBuilder()
                .setPart(SnapshotPart.newBuilder()
                        .setPart(part.command())
                        .setIndex(part.index())
                        .setSinceMillis(part.sinceMillis())
                        .setUser(part.user()))
                .build();
    }

    CommittedParts committed() {
        return committed;
    }

    public int size() {
        return parts.size();
    }

    long bytes() {
        return bytes;
    }

    long heapBytes() {
        return HeapSize.ofParts(parts.size(), steps, bytes);
    }

    // ---- what the locks hold up ------------------------------------------------------------------------------------

    /** Refuses a command that writes what a part reads or writes, or reads what a part writes. */
    public void requireUnlocked(io.balsa.statemachine.internal.proto.Command command) throws Refused {
        if (!parts.isEmpty()) {
            TouchedNames.of(command, new Unlocked());
        }
    }

    private final class Unlocked implements TouchedNames {
        @Override
        public void key(String key, boolean isWritten) throws Refused {
            if (!keys.isFree(key, isWritten)) {
                throw Refused.locked(key);
            }
        }

        @Override
        public void keys(String prefix, boolean areWritten) throws Refused {
            for (String locked : keys.from(prefix)) {
                if (!locked.startsWith(prefix)) {
                    return;
                }
                key(locked, areWritten);
            }
        }

        @Override
        public void counter(CounterKey counter, boolean isWritten) throws Refused {
            if (!counters.isFree(counter, isWritten)) {
                throw Refused.locked(counter.name());
            }
        }
    }

    /** False if no lock can be in the way of a query. */
    boolean mayDelay(Query query) {
        if (parts.isEmpty() || query.getMayBeOld()) {
            return false;
        }
        return query.hasGetKey() || query.hasListKeys() || query.hasGetCounter();
    }

    Optional<Lock> writerOf(String key) {
        return lock(key, keys.writerOf(key));
    }

    Optional<Lock> writerOf(CounterKey counter) {
        return lock(counter.name(), counters.writerOf(counter));
    }

    /**
     * A key of a span that is about to change.
     *
     * @param prefix that of the span
     * @param preparedBy later parts than this log index do not count
     */
    Optional<Lock> writerIn(String prefix, KeySpan span, long preparedBy) {
        for (String locked : keys.from(prefix)) {
            if (!locked.startsWith(prefix)) {
                break;
            }
            long writer = keys.writerOf(locked);
            if (writer != 0 && writer <= preparedBy && span.contains(KeyValueStore.bytesOf(locked))) {
                return lock(locked, writer);
            }
        }
        return Optional.empty();
    }

    private Optional<Lock> lock(String name, long writer) {
        return writer == 0 ? Optional.empty() : Optional.of(new Lock(name, byIndex.get(writer)));
    }

    /** The names of a part, and whether it writes them. */
    private static final class Names implements TouchedNames {
        private final Map<String, Boolean> keys = new TreeMap<>();
        private final Map<CounterKey, Boolean> counters = new TreeMap<>();

        static Names of(Part part) {
            Names names = new Names();
            try {
                TouchedNames.of(part.command().getPart(), names);
            } catch (Refused e) {
                // Commands are checked before. A damaged snapshot may have any part.
                throw new InvariantViolation("the names of a prepared part are right: " + e.getMessage());
            }
            return names;
        }

        @Override
        public void key(String key, boolean isWritten) {
            keys.merge(key, isWritten, Boolean::logicalOr);
        }

        @Override
        public void keys(String prefix, boolean areWritten) throws Refused {
            throw Refused.invalid("a part has only single keys");
        }

        @Override
        public void counter(CounterKey counter, boolean isWritten) {
            counters.merge(counter, isWritten, Boolean::logicalOr);
        }
    }
}
