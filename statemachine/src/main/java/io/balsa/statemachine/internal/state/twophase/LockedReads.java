package io.balsa.statemachine.internal.state.twophase;

import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.TransactionId;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.keys.KeySpan;
import io.balsa.statemachine.internal.state.keys.KeyValueStore;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import io.balsa.statemachine.internal.state.tables.CounterKey;
import io.balsa.statemachine.internal.state.tables.ForgottenChanges;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.Optional;

/**
 * Keeps reads from showing what a prepared part is about to change: another group may show the transaction already.
 *
 * <p>A read of the current state waits for the part. A snapshot read, which belongs to a function of {@code transact}, waits for the parts that were
 * prepared at its revision, and fails if one of them was committed. Other reads of earlier revisions, and those that accept an old state, never wait.
 */
public final class LockedReads {
    private final StateMachineLimits limits;
    private final ReplicatedClock clock;
    private final KeyValueStore keyValues;
    private final PreparedParts parts;

    public LockedReads(StateMachineLimits limits, ReplicatedClock clock, KeyValueStore keyValues, PreparedParts parts) {
        this.limits = limits;
        this.clock = clock;
        this.keyValues = keyValues;
        this.parts = parts;
    }

    /**
     * Whether a query must wait.
     *
     * @throws Refused if it must, and its client wants to know why
     */
    public boolean mustWait(Query query) throws Refused {
        if (!parts.mayDelay(query)) {
            return false;
        }
        Optional<PreparedParts.Lock> lock = lockInTheWayOf(query);
        if (lock.isPresent() && query.getFailIfLocked()) {
            TransactionId id = lock.get().part().id();
            throw Refused.lockedFor(lock.get().name(), id.getGroup() + "/" + id.getSession() + "/" + id.getNumber());
        }
        return lock.isPresent();
    }

    private Optional<PreparedParts.Lock> lockInTheWayOf(Query query) {
        if (query.hasGetCounter()) {
            return parts.writerOf(new CounterKey(
                    query.getGetCounter().getKind(), query.getGetCounter().getName()));
        }
        long revision = revisionOf(query);
        if (revision != 0 && !query.getIsSnapshotRead()) {
            return Optional.empty();
        }
        long preparedBy = revision == 0 ? clock.index() : revision;
        if (query.hasGetKey()) {
            return parts.writerOf(query.getGetKey().getKey())
                    .filter(lock -> lock.part().index() <= preparedBy);
        }
        // The first page waits for the whole range, since the later ones show the same revision.
        ListKeys list = query.getListKeys();
        KeySpan span = KeySpan.of(list);
        Optional<PreparedParts.Lock> lock = parts.writerIn(list.getPrefix(), span, preparedBy);
        return lock.isPresent() && revision == 0 && list.getTotalLimit() > 0
                ? parts.writerIn(list.getPrefix(), firstKeysOf(span, list.getTotalLimit()), preparedBy)
                : lock;
    }

    /** The span up to its last key within a limit. All of it if that takes too long to find. */
    private KeySpan firstKeysOf(KeySpan span, int limit) {
        if (limit > limits.of(StateLimit.KEYS_COUNTED_AT_ONCE)) {
            return span;
        }
        int count = 0;
        for (KeyValue value : keyValues.table().from(span.start(), span.includesStart())) {
            if (span.endsBefore(value.key())) {
                break;
            }
            count++;
            if (count == limit) {
                return span.through(value.key());
            }
        }
        return span;
    }

    private static long revisionOf(Query query) {
        return query.hasGetKey()
                ? query.getGetKey().getAtRevision()
                : query.getListKeys().getAtRevision();
    }

    /** Confirms the answer to a snapshot read, or withdraws it. If this server no longer knows, the client checks its reads by a command. */
    public Answer checked(Query query, Answer answer) {
        long revision = revisionOf(query);
        CommittedParts committed = parts.committed();
        if (!query.getIsSnapshotRead() || revision == 0 || answer.hasCompacted() || !committed.reaches(revision)) {
            return answer;
        }
        KeySpan span = query.hasGetKey() ? KeySpan.ofKey(query.getGetKey().getKey()) : KeySpan.of(query.getListKeys());
        return committed.haveChanged(span, revision, keyValues.table().history())
                ? ForgottenChanges.compacted(clock.index())
                : answer.toBuilder().setIsSnapshotRead(true).build();
    }
}
