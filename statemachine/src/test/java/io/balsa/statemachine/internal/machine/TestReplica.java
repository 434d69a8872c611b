package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.core.EntryType;
import io.balsa.raft.core.LogEntry;
import io.balsa.raft.port.StateMachine;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.AwaitBarrier;
import io.balsa.statemachine.internal.proto.AwaitCounter;
import io.balsa.statemachine.internal.proto.AwaitLock;
import io.balsa.statemachine.internal.proto.BarrierState;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CounterKind;
import io.balsa.statemachine.internal.proto.CounterState;
import io.balsa.statemachine.internal.proto.GetBarrier;
import io.balsa.statemachine.internal.proto.GetCounter;
import io.balsa.statemachine.internal.proto.GetKey;
import io.balsa.statemachine.internal.proto.GetLock;
import io.balsa.statemachine.internal.proto.GetSession;
import io.balsa.statemachine.internal.proto.ListKeys;
import io.balsa.statemachine.internal.proto.ListLocks;
import io.balsa.statemachine.internal.proto.ListServices;
import io.balsa.statemachine.internal.proto.LockHolder;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.OpenSession;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.SnapshotRecord;
import io.balsa.statemachine.internal.proto.UseFormat;
import io.balsa.statemachine.internal.proto.WatchKeys;
import io.balsa.statemachine.internal.proto.WatchLock;
import io.balsa.statemachine.internal.proto.WatchServices;
import io.balsa.statemachine.internal.snapshot.SnapshotCodec;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Applies entries with growing indexes and times to a state machine, with reads between them, like a server. */
public final class TestReplica {
    public static final long SESSION_TTL = 100_000;

    private final CoordinationMachine machine;
    private final List<LogEntry> log = new ArrayList<>();
    private long nowMillis = 1_000_000;
    private long lastIndex;
    private int nonces;

    public TestReplica() {
        this(StateMachineLimits.DEFAULT);
    }

    public TestReplica(StateMachineLimits limits) {
        machine = new CoordinationMachine(limits);
    }

    public CoordinationMachine machine() {
        return machine;
    }

    public TestTables tables() {
        return new TestTables(machine);
    }

    public int parkedReadCount() {
        return machine.parkedReadCount();
    }

    /** All entries so far. */
    public List<LogEntry> log() {
        return log;
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long nowMillis() {
        return nowMillis;
    }

    /** Adds this time to the next entry. */
    public TestReplica later(long millis) {
        nowMillis += millis;
        return this;
    }

    /** Applies an entry after this time. */
    public TestReplica passes(long millis) {
        later(millis).append(EntryType.CLOCK, new byte[0]);
        return this;
    }

    public byte[] append(EntryType type, byte[] payload) {
        lastIndex++;
        LogEntry entry = new LogEntry(lastIndex, 1, type, nowMillis, payload);
        log.add(entry);
        return machine.apply(entry);
    }

    public Result execute(byte[] command) {
        try {
            return Result.parseFrom(append(EntryType.COMMAND, command));
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Result execute(Command command) {
        return execute(command.toByteArray());
    }

    /** Records a format, as a leader does once all members know it. */
    public TestReplica uses(int format) {
        execute(Command.newBuilder()
                .setVersion(format)
                .setUseFormat(UseFormat.newBuilder().setFormat(format))
                .build());
        return this;
    }

    /** The next of a series of different nonces. */
    public ByteString nonce() {
        nonces++;
        byte[] nonce = new byte[16];
        nonce[0] = (byte) nonces;
        nonce[1] = (byte) (nonces >>> 8);
        return ByteString.copyFrom(nonce);
    }

    public static Command openCommand(String clientName, long ttlMillis, ByteString nonce) {
        return Command.newBuilder()
                .setVersion(1)
                .setOpenSession(OpenSession.newBuilder()
                        .setClientName(clientName)
                        .setTtlMillis(ttlMillis)
                        .setNonce(nonce))
                .build();
    }

    public TestSession open(String clientName) {
        return open(clientName, SESSION_TTL);
    }

    public TestSession open(String clientName, long ttlMillis) {
        Result result = execute(openCommand(clientName, ttlMillis, nonce()));
        assertThat(result.hasSessionOpened()).as(result.toString()).isTrue();
        return new TestSession(this, result.getSessionOpened().getSession());
    }

    // ---- reads -----------------------------------------------------------------------------------------------------

    public CompletableFuture<byte[]> read(Query query) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        machine.read(query.toByteArray(), reply);
        return reply;
    }

    public Answer ask(Query query) {
        return answer(read(query));
    }

    public static Answer answer(CompletableFuture<byte[]> reply) {
        assertThat(reply).isCompleted();
        try {
            return Answer.parseFrom(reply.join());
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Query.Builder query() {
        return Query.newBuilder().setVersion(1);
    }

    public LockState lock(String name) {
        return ask(query().setGetLock(GetLock.newBuilder().setName(name)).build())
                .getLockState();
    }

    public CompletableFuture<byte[]> awaits(String lock, TestSession session) {
        return read(query().setAwaitLock(AwaitLock.newBuilder()
                        .setName(lock)
                        .setSession(session.id())
                        .setHolder(session.holder()))
                .build());
    }

    public Answer locks(String prefix, String afterName, int limit) {
        return ask(query().setListLocks(ListLocks.newBuilder()
                        .setPrefix(prefix)
                        .setAfterName(afterName)
                        .setLimit(limit))
                .build());
    }

    public CompletableFuture<byte[]> watchesLock(String name, long seenVersion) {
        return read(query().setWatchLock(WatchLock.newBuilder().setName(name).setSeenVersion(seenVersion))
                .build());
    }

    /** The sessions of a lock's holders, in their order. */
    public List<Long> holdersOf(String lock) {
        return lock(lock).getHoldersList().stream().map(LockHolder::getSession).toList();
    }

    public Answer services(String name) {
        return ask(
                query().setListServices(ListServices.newBuilder().setName(name)).build());
    }

    public CompletableFuture<byte[]> watches(String name, long afterIndex) {
        return watches(name, afterIndex, 0);
    }

    public CompletableFuture<byte[]> watches(String name, long afterIndex, int maxEvents) {
        return read(query().setWatchServices(WatchServices.newBuilder()
                        .setName(name)
                        .setAfterIndex(afterIndex)
                        .setMaxEvents(maxEvents))
                .build());
    }

    public Answer key(String key) {
        return ask(query().setGetKey(GetKey.newBuilder().setKey(key)).build());
    }

    /** The value of a key after this entry. */
    public Answer key(String key, long atRevision) {
        return ask(query().setGetKey(GetKey.newBuilder().setKey(key).setAtRevision(atRevision))
                .build());
    }

    public CompletableFuture<byte[]> watchesKeys(WatchKeys.Builder watch) {
        return read(query().setWatchKeys(watch).build());
    }

    public CompletableFuture<byte[]> watchesKeys(String prefix, long afterRevision) {
        return watchesKeys(WatchKeys.newBuilder().setPrefix(prefix).setAfterRevision(afterRevision));
    }

    public Answer keys(ListKeys.Builder query) {
        return ask(query().setListKeys(query).build());
    }

    public CounterState counter(String name) {
        return ask(query().setGetCounter(GetCounter.newBuilder().setName(name)).build())
                .getCounterState();
    }

    public CompletableFuture<byte[]> awaitsCounter(CounterKind kind, String name, long atMost) {
        return read(query().setAwaitCounter(
                        AwaitCounter.newBuilder().setKind(kind).setName(name).setAtMost(atMost))
                .build());
    }

    public BarrierState barrier(String name) {
        return ask(query().setGetBarrier(GetBarrier.newBuilder().setName(name)).build())
                .getBarrierState();
    }

    public CompletableFuture<byte[]> awaitsBarrier(String name, TestSession session) {
        return read(query().setAwaitBarrier(AwaitBarrier.newBuilder()
                        .setName(name)
                        .setSession(session.id())
                        .setHolder(session.holder()))
                .build());
    }

    public boolean isOpen(long session) {
        return ask(query().setGetSession(GetSession.newBuilder().setSession(session))
                        .build())
                .getSessionState()
                .getOpen();
    }

    // ---- snapshots -------------------------------------------------------------------------------------------------

    public byte[] snapshot() {
        try (StateMachine.Snapshot snapshot = machine.cutSnapshot()) {
            return bytesOf(snapshot);
        }
    }

    public static byte[] bytesOf(StateMachine.Snapshot snapshot) {
        try {
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            snapshot.writeTo(output);
            return output.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A snapshot with these records, which need not describe a possible state. */
    public static byte[] snapshotOf(List<SnapshotRecord> records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotCodec.Writer writer = new SnapshotCodec.Writer(bytes, FormatVersions.SNAPSHOT);
        for (SnapshotRecord record : records) {
            writer.write(record);
        }
        writer.finish();
        return bytes.toByteArray();
    }

    /** Another replica that starts from a snapshot of this one. */
    public TestReplica restored(StateMachineLimits limits) {
        TestReplica other = new TestReplica(limits);
        try {
            other.machine.restore(new ByteArrayInputStream(snapshot()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        other.lastIndex = lastIndex;
        other.nowMillis = nowMillis;
        other.nonces = nonces;
        return other;
    }

    public TestReplica restored() {
        return restored(StateMachineLimits.DEFAULT);
    }
}
