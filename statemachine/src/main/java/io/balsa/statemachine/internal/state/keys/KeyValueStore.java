package io.balsa.statemachine.internal.state.keys;

import com.google.protobuf.ByteString;
import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.DeleteKeys;
import io.balsa.statemachine.internal.proto.KeyEvent;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SnapshotKey;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.EndingValue;
import io.balsa.statemachine.internal.state.sessions.KeyChange;
import io.balsa.statemachine.internal.state.sessions.KeyDeletion;
import io.balsa.statemachine.internal.state.sessions.KeyValue;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.ParkedReads;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.IntSupplier;

/** Stores values by key, each with the index of the entry that wrote it. Deletes values whose time or session is over. */
public final class KeyValueStore {
    /** The heap that a value takes in addition if it ends by itself. */
    static final int LIFETIME_HEAP_BYTES = 100;

    private final StateMachineLimits limits;
    private final Checks checks;
    private final KeyChecks keyChecks;
    private final ReplicatedClock clock;
    private final ParkedReads parkedReads;
    private final KeyTable table;

    /** The values that end at a time. They are not among {@code Deadlines}, since one entry ends only some of them. */
    private final NavigableSet<EndingValue> byDeadline = new TreeSet<>(EndingValue.BY_DEADLINE);

    private boolean countsVersions;

    /** The room that prepared parts of transactions over several groups will need. */
    private long reservedKeys;

    private long reservedBytes;

    /** The number of values that end at a time or with a session. */
    private int endingCount;

    public KeyValueStore(
            StateMachineLimits limits, ReplicatedClock clock, ParkedReads parkedReads, IntSupplier usedFormat) {
        this.limits = limits;
        this.checks = new Checks(limits);
        this.keyChecks = KeyChecks.ofCommands(limits, usedFormat);
        this.clock = clock;
        this.parkedReads = parkedReads;
        table = new KeyTable(new KeyHistory(limits, clock.index()));
    }

    /** Checks the keys in commands. */
    public KeyChecks keyChecks() {
        return keyChecks;
    }

    /** From now on each value counts how often it was written. Present values have version 1. */
    public void countVersions() {
        countsVersions = true;
    }

    /** How often the key was written since it was created; 0 while versions are not counted. */
    public long versionOf(KeyValue value) {
        return versionOf(value, countsVersions);
    }

    private static long versionOf(KeyValue value, boolean isCounted) {
        return isCounted ? Math.max(1, value.writtenVersion()) : 0;
    }

    /**
     * Checks and executes a put.
     *
     * @param session of the command, or null
     */
    public Result put(Put command, LiveSession session) throws Refused {
        byte[] key = checked(command);
        check(command.getLifetime(), command.hasLifetime(), session);
        if (!canPut(command)) {
            return Results.mismatch(null);
        }
        writeIfRoom(key, command.getValue(), command.getLifetime(), session, table.last(key));
        return Results.written(clock.index());
    }

    /** False if the put is to keep the lifetime of a key that has no value. */
    public boolean canPut(Put command) {
        return !command.getLifetime().getKeep() || find(command.getKey()) != null;
    }

    /**
     * Executes a put without a lifetime.
     *
     * @param key valid UTF-8
     */
    public void put(byte[] key, ByteString value) throws Refused {
        keyChecks.key(key);
        checks.value(value.size());
        writeIfRoom(key, value, Lifetime.getDefaultInstance(), null, table.last(key));
    }

    public Result delete(Delete command) throws Refused {
        byte[] key = checked(command);
        KeyValue current = table.find(key);
        if (current != null) {
            end(current, KeyEvent.Kind.DELETED);
        }
        return Results.deleted(current != null);
    }

    /**
     * Checks and executes a compare-and-set.
     *
     * @param session of the command, or null
     */
    public Result compareAndSet(CompareAndSet command, LiveSession session) throws Refused {
        keyChecks.key(command.getKey());
        checks.value(command.getNewValue().size());
        byte[] key = bytesOf(command.getKey());
        KeyChange last = table.last(key);
        KeyValue current = last == null ? null : last.after();
        check(command.getLifetime(), command.hasLifetime(), session);
        if (command.getLifetime().getKeep() && command.hasAbsent()) {
            throw Refused.invalid("a key that is expected to be absent has no lifetime to keep");
        }
        if (!isAsExpected(command, current)) {
            return Results.mismatch(current);
        }
        writeIfRoom(key, command.getNewValue(), command.getLifetime(), session, last);
        return Results.written(clock.index());
    }

    private static boolean isAsExpected(CompareAndSet command, KeyValue current) throws Refused {
        return switch (command.getExpectedCase()) {
            case ABSENT -> {
                if (!command.getAbsent()) {
                    throw Refused.invalid("absent is only ever true");
                }
                yield current == null;
            }
            case REVISION -> current != null && current.revision() == command.getRevision();
            case VALUE -> current != null && current.value().equals(command.getValue());
            case EXPECTED_NOT_SET -> throw Refused.invalid("compare-and-set without what to compare");
        };
    }

    /** Deletes the keys with a prefix, or refuses if one entry may not delete that many. */
    public Result deleteKeys(DeleteKeys command) throws Refused {
        keyChecks.keyOrEmpty("the prefix", command.getPrefix());
        long most = limits.of(StateLimit.KEYS_DELETED_AT_ONCE);
        boolean isPart = command.getLimit() != 0;
        long limit = isPart ? Math.min(most, Integer.toUnsignedLong(command.getLimit())) : most;
        byte[] prefix = bytesOf(command.getPrefix());
        List<KeyValue> found = new ArrayList<>();
        boolean hasMore = false;
        for (KeyValue value : table.from(prefix, true)) {
            hasMore = value.beginsWith(prefix) && found.size() == limit;
            if (hasMore || !value.beginsWith(prefix)) {
                break;
            }
            found.add(value);
        }
        if (hasMore && !isPart) {
            throw Refused.limit("more than " + most + " keys begin with the prefix; delete them in parts");
        }
        found.forEach(value -> end(value, KeyEvent.Kind.DELETED));
        return Results.keysDeleted(found.size(), hasMore);
    }

    /**
     * Checks everything that could refuse these commands of one transaction, without an effect. Each key is in them once.
     *
     * @param session of the transaction, or null
     */
    public void check(List<Put> puts, List<Delete> deletes, LiveSession session) throws Refused {
        int addedKeys = 0;
        int addedToSession = 0;
        long addedBytes = 0;
        for (Put put : puts) {
            byte[] key = checked(put);
            KeyValue current = table.find(key);
            check(put.getLifetime(), put.hasLifetime(), session);
            if (!canPut(put)) {
                // Its transaction fails for that reason, and not for a limit.
                continue;
            }
            addedKeys += current == null ? 1 : 0;
            addedToSession += isNewIn(session, put.getLifetime(), current) ? 1 : 0;
            addedBytes += sizeOf(key, put.getValue()) - sizeOf(current);
        }
        for (Delete delete : deletes) {
            KeyValue current = table.find(checked(delete));
            addedKeys -= current == null ? 0 : 1;
            addedBytes -= sizeOf(current);
        }
        checkSession(addedToSession, session);
        checkRoom(addedKeys, addedBytes);
    }

    /** Keeps room for later commands, or gives it back. */
    public void reserve(long keys, long bytes) {
        reservedKeys += keys;
        reservedBytes += bytes;
    }

    /** Executes a put that {@link #check} has accepted together with the others of its transaction. */
    public Result putChecked(Put command, LiveSession session) {
        byte[] key = bytesOf(command.getKey());
        write(key, command.getValue(), command.getLifetime(), session, table.last(key));
        return Results.written(clock.index());
    }

    private byte[] checked(Put command) throws Refused {
        keyChecks.key(command.getKey());
        checks.value(command.getValue().size());
        return bytesOf(command.getKey());
    }

    private byte[] checked(Delete command) throws Refused {
        keyChecks.key(command.getKey());
        return bytesOf(command.getKey());
    }

    private void check(Lifetime lifetime, boolean isLimited, LiveSession session) throws Refused {
        if (!isLimited) {
            return;
        }
        if (lifetime.getKeep()) {
            if (lifetime.getEndCase() != Lifetime.EndCase.END_NOT_SET) {
                throw Refused.invalid("a lifetime that is kept has no new end");
            }
            return;
        }
        switch (lifetime.getEndCase()) {
            case TTL_MILLIS -> {
                long longest = limits.of(StateLimit.LONGEST_LIFETIME_MILLIS);
                if (lifetime.getTtlMillis() < 1 || lifetime.getTtlMillis() > longest) {
                    throw Refused.invalid("the lifetime of a value is not from 1 to " + longest + " milliseconds");
                }
            }
            case WITH_SESSION -> {
                if (!lifetime.getWithSession()) {
                    throw Refused.invalid("with_session is only ever true");
                }
                if (session == null) {
                    throw Refused.invalid("a value that ends with a session needs a command of the session");
                }
            }
            case END_NOT_SET -> throw Refused.invalid("a lifetime without an end");
        }
    }

    private static boolean isNewIn(LiveSession session, Lifetime lifetime, KeyValue current) {
        return lifetime.getWithSession() && !(current instanceof EndingValue ending && ending.session() == session);
    }

    private void checkSession(int addedKeys, LiveSession session) throws Refused {
        if (addedKeys > 0 && session.valueCount() + addedKeys > limits.of(StateLimit.SESSION_KEYS)) {
            throw Refused.needsDeletion("the session has " + limits.of(StateLimit.SESSION_KEYS) + " keys");
        }
    }

    private void checkRoom(int addedKeys, long addedBytes) throws Refused {
        if (addedKeys > 0 && table.size() + reservedKeys + addedKeys > limits.of(StateLimit.KEYS)) {
            throw Refused.needsDeletion("there are " + limits.of(StateLimit.KEYS) + " keys");
        }
        if (addedBytes > 0 && table.bytes() + reservedBytes + addedBytes > limits.of(StateLimit.KEY_VALUE_BYTES)) {
            throw Refused.needsDeletion("keys and values have " + limits.of(StateLimit.KEY_VALUE_BYTES) + " bytes");
        }
    }

    private void writeIfRoom(byte[] key, ByteString value, Lifetime lifetime, LiveSession session, KeyChange last)
            throws Refused {
        KeyValue current = last == null ? null : last.after();
        checkSession(isNewIn(session, lifetime, current) ? 1 : 0, session);
        checkRoom(current == null ? 1 : 0, sizeOf(key, value) - sizeOf(current));
        write(key, value, lifetime, session, last);
    }

    /** @param last the last change of the key, or null */
    private void write(byte[] key, ByteString value, Lifetime lifetime, LiveSession session, KeyChange last) {
        KeyValue current = last == null ? null : last.after();
        long version = !countsVersions ? 0 : current == null ? 1 : versionOf(current) + 1;
        if (current != null && lifetime.getEndCase() == Lifetime.EndCase.END_NOT_SET && current.canOverwrite(value)) {
            table.overwrite(current, value, clock.index(), version);
        } else {
            // One array for all changes of a key.
            replace(last == null ? key : last.key(), value, version, lifetime, session, last);
        }
        parkedReads.wakeKey(key);
    }

    private void replace(
            byte[] key, ByteString value, long version, Lifetime lifetime, LiveSession session, KeyChange last) {
        KeyValue current = last == null ? null : last.after();
        forgetEnd(current);
        long createRevision = current == null ? clock.index() : current.createRevision();
        KeyValue written;
        if (lifetime.getKeep() && current instanceof EndingValue kept) {
            EndingValue ending = new EndingValue(
                    key, value, clock.index(), createRevision, version, kept.session(), kept.deadlineMillis());
            rememberEnd(ending);
            written = ending;
        } else if (lifetime.getEndCase() == Lifetime.EndCase.END_NOT_SET) {
            written = new KeyValue(key, value, clock.index(), createRevision, version);
        } else {
            EndingValue ending = new EndingValue(
                    key,
                    value,
                    clock.index(),
                    createRevision,
                    version,
                    lifetime.getWithSession() ? session : null,
                    lifetime.getWithSession() ? 0 : clock.millis() + lifetime.getTtlMillis());
            rememberEnd(ending);
            written = ending;
        }
        table.add(written, last);
    }

    private void end(KeyValue value, KeyEvent.Kind reason) {
        forgetEnd(value);
        table.add(new KeyDeletion(value, clock.index(), reason));
        parkedReads.wakeKey(value.key());
    }

    private void rememberEnd(EndingValue value) {
        endingCount++;
        if (value.session() == null) {
            byDeadline.add(value);
        } else {
            value.session().add(value);
        }
    }

    private void forgetEnd(KeyValue value) {
        if (value instanceof EndingValue ending) {
            endingCount--;
            if (ending.session() == null) {
                byDeadline.remove(ending);
            } else {
                ending.session().remove(ending);
            }
        }
    }

    /** Deletes the values whose time is over, in the order of their deadlines. If there are too many for one entry, the rest stays due. */
    public void expireDue() {
        long most = limits.of(StateLimit.KEYS_DELETED_AT_ONCE);
        for (int ended = 0; ended < most && nextDeadlineMillis() <= clock.millis(); ended++) {
            end(byDeadline.first(), KeyEvent.Kind.EXPIRED);
        }
    }

    /** Suspends the expiry of a value while a prepared part names its key, or resumes it. */
    public void pin(String key, boolean isPinned) {
        if (find(key) instanceof EndingValue ending && ending.session() == null) {
            if (isPinned) {
                byDeadline.remove(ending);
            } else {
                byDeadline.add(ending);
            }
        }
    }

    /** The earliest end of a value, or {@link StateMachine#NO_DEADLINE}. */
    public long nextDeadlineMillis() {
        return byDeadline.isEmpty()
                ? StateMachine.NO_DEADLINE
                : byDeadline.first().deadlineMillis();
    }

    /** Deletes the values that end with this session. */
    public void sessionEnded(LiveSession session) {
        session.values().forEach(value -> end(value, KeyEvent.Kind.SESSION_ENDED));
    }

    /**
     * Adds a key from a snapshot.
     *
     * @param session with which the value ends, or null
     */
    public void restore(SnapshotKey record, LiveSession session) {
        byte[] key = bytesOf(record.getKey());
        ByteString value = record.getValue();
        if (session == null && record.getDeadlineMillis() == 0) {
            restore(new KeyValue(key, value, record.getRevision(), record.getCreateRevision(), record.getVersion()));
            return;
        }
        EndingValue ending = new EndingValue(
                key,
                value,
                record.getRevision(),
                record.getCreateRevision(),
                record.getVersion(),
                session,
                record.getDeadlineMillis());
        rememberEnd(ending);
        restore(ending);
    }

    private void restore(KeyValue value) {
        Invariant.check(table.restore(value), "a key is there once");
    }

    /** Fixes the current values for a snapshot. */
    public SnapshotSection cut() {
        boolean countedAtCut = countsVersions;
        return table.cut(value -> recordOf(value, versionOf(value, countedAtCut)));
    }

    private static SnapshotRecord recordOf(KeyValue value, long version) {
        SnapshotKey.Builder copy = SnapshotKey.newBuilder()
                .setKeyBytes(value.keyText())
                .setValue(value.value())
                .setRevision(value.revision())
                .setCreateRevision(value.createRevision())
                .setVersion(version);
        if (value instanceof EndingValue ending) {
            copy.setDeadlineMillis(ending.deadlineMillis());
            if (ending.session() != null) {
                copy.setSession(ending.session().id());
            }
        }
        return SnapshotRecord.newBuilder().setKey(copy).build();
    }

    /** The value of a key, or null. */
    public KeyValue find(String key) {
        return table.find(bytesOf(key));
    }

    /** All keys, in their order, with the history. */
    public KeyTable table() {
        return table;
    }

    /** Without the history. */
    public long heapBytes() {
        return table.heapBytes() + (long) endingCount * LIFETIME_HEAP_BYTES;
    }

    public static byte[] bytesOf(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }

    private static long sizeOf(byte[] key, ByteString value) {
        return key.length + (long) value.size();
    }

    /** @param value may be null */
    private static long sizeOf(KeyValue value) {
        return value == null ? 0 : value.size();
    }
}
