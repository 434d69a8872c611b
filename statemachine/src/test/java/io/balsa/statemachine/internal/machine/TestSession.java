package io.balsa.statemachine.internal.machine;

import com.google.protobuf.ByteString;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.AddToCounter;
import io.balsa.statemachine.internal.proto.ArriveAtBarrier;
import io.balsa.statemachine.internal.proto.CancelAcquire;
import io.balsa.statemachine.internal.proto.CloseSession;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.CompareAndSet;
import io.balsa.statemachine.internal.proto.CompareAndSetCounter;
import io.balsa.statemachine.internal.proto.Delete;
import io.balsa.statemachine.internal.proto.DeleteKeys;
import io.balsa.statemachine.internal.proto.DeregisterService;
import io.balsa.statemachine.internal.proto.KeepAlive;
import io.balsa.statemachine.internal.proto.LeaveBarrier;
import io.balsa.statemachine.internal.proto.Lifetime;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.Put;
import io.balsa.statemachine.internal.proto.RegisterService;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.RenewLock;
import io.balsa.statemachine.internal.proto.ReportCheck;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.ServiceInstance;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.UpdateCounter;
import io.balsa.statemachine.internal.state.FormatVersions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** One client: numbers its commands, and acknowledges each result with the next command. */
public final class TestSession {
    public static final long LOCK_TTL = 10_000;
    static final long LONG_WAIT = 60_000;

    private final TestReplica replica;
    private final long id;
    private final long holder;
    private final AtomicLong sequence;
    private Command lastCommand;

    public TestSession(TestReplica replica, long id) {
        this(replica, id, 1, new AtomicLong());
    }

    private TestSession(TestReplica replica, long id, long holder, AtomicLong sequence) {
        this.replica = replica;
        this.id = id;
        this.holder = holder;
        this.sequence = sequence;
    }

    public long id() {
        return id;
    }

    public long holder() {
        return holder;
    }

    /** Another handle of the same session. */
    public TestSession as(long otherHolder) {
        return new TestSession(replica, id, otherHolder, sequence);
    }

    /** The same session with another replica. */
    public TestSession on(TestReplica otherReplica) {
        return new TestSession(otherReplica, id, holder, sequence);
    }

    public Command.Builder next() {
        long number = sequence.incrementAndGet();
        return Command.newBuilder()
                .setVersion(1)
                .setSession(id)
                .setSequence(number)
                .setAcknowledged(number - 1);
    }

    public Result send(Command.Builder command) {
        lastCommand = command.build();
        return replica.execute(lastCommand);
    }

    /** Sends the last command again, as after a lost answer. */
    public Result retries() {
        return replica.execute(lastCommand);
    }

    public Optional<Command> lastCommand() {
        return Optional.ofNullable(lastCommand);
    }

    public Result keepsAlive() {
        return send(next().setKeepAlive(KeepAlive.getDefaultInstance()));
    }

    public Result closes() {
        return send(next().setCloseSession(CloseSession.getDefaultInstance()));
    }

    // ---- locks -----------------------------------------------------------------------------------------------------

    public Result tries(String lock) {
        return acquires(lock, LOCK_TTL, 0);
    }

    public Result waitsFor(String lock) {
        return acquires(lock, LOCK_TTL, LONG_WAIT);
    }

    public Result acquires(String lock, long ttlMillis, long waitMillis) {
        return send(next().setAcquireLock(AcquireLock.newBuilder()
                .setName(lock)
                .setHolder(holder)
                .setTtlMillis(ttlMillis)
                .setWaitMillis(waitMillis)));
    }

    public Result reads(String lock) {
        return asks(shared(lock));
    }

    public Result waitsToRead(String lock) {
        return asks(shared(lock).setWaitMillis(LONG_WAIT));
    }

    public static AcquireLock.Builder shared(String lock) {
        return AcquireLock.newBuilder()
                .setName(lock)
                .setMode(LockMode.LOCK_MODE_SHARED)
                .setTtlMillis(LOCK_TTL);
    }

    public Result takes(String semaphore, int permits, int capacity) {
        return asks(permits(semaphore, permits, capacity));
    }

    public Result waitsToTake(String semaphore, int permits, int capacity) {
        return asks(permits(semaphore, permits, capacity).setWaitMillis(LONG_WAIT));
    }

    public static AcquireLock.Builder permits(String semaphore, int permits, int capacity) {
        return AcquireLock.newBuilder()
                .setName(semaphore)
                .setMode(LockMode.LOCK_MODE_PERMITS)
                .setPermits(permits)
                .setCapacity(capacity)
                .setTtlMillis(LOCK_TTL);
    }

    /** Sends a request for a lock with the holder number of this handle. */
    public Result asks(AcquireLock.Builder acquire) {
        Command.Builder command = next().setAcquireLock(acquire.setHolder(holder));
        return send(command.setVersion(FormatVersions.neededBy(command)));
    }

    public Result renews(String lock, long token) {
        return renews(lock, token, LOCK_TTL);
    }

    public Result renews(String lock, long token, long ttlMillis) {
        return send(next().setRenewLock(RenewLock.newBuilder()
                .setName(lock)
                .setHolder(holder)
                .setToken(token)
                .setTtlMillis(ttlMillis)));
    }

    public Result releases(String lock, long token) {
        return send(next().setReleaseLock(
                        ReleaseLock.newBuilder().setName(lock).setHolder(holder).setToken(token)));
    }

    /** Releases a lock of another session. */
    public Result releasesFor(TestSession owner, String lock, long token) {
        return send(next().setReleaseLock(ReleaseLock.newBuilder()
                .setName(lock)
                .setOwnerSession(owner.id())
                .setHolder(owner.holder())
                .setToken(token)));
    }

    public Result cancels(String lock) {
        return send(
                next().setCancelAcquire(CancelAcquire.newBuilder().setName(lock).setHolder(holder)));
    }

    // ---- services --------------------------------------------------------------------------------------------------

    public Result registers(String name, String instanceId, String address) {
        return registers(ServiceInstance.newBuilder()
                .setName(name)
                .setId(instanceId)
                .setAddress(address)
                .setPort(8080)
                .build());
    }

    public Result registers(ServiceInstance instance) {
        return send(next().setRegisterService(RegisterService.newBuilder().setInstance(instance)));
    }

    /** Registers an instance, unless a session has it that is neither this one nor one of the given ones. */
    public Result registersUnlessTaken(ServiceInstance instance, Long... ownSessions) {
        Command.Builder command = next().setRegisterService(RegisterService.newBuilder()
                .setInstance(instance)
                .setKeepOthers(true)
                .addAllOwnSessions(List.of(ownSessions)));
        return send(command.setVersion(FormatVersions.neededBy(command)));
    }

    /** Reports the result of a health check. */
    public Result reports(String name, String instanceId, long registrationIndex, boolean isFailing) {
        return reports(name, instanceId, registrationIndex, isFailing, "");
    }

    public Result reports(String name, String instanceId, long registrationIndex, boolean isFailing, String reason) {
        Command.Builder command = next().setReportCheck(ReportCheck.newBuilder()
                .setName(name)
                .setId(instanceId)
                .setRegistrationIndex(registrationIndex)
                .setFailing(isFailing)
                .setReason(reason));
        return send(command.setVersion(FormatVersions.neededBy(command)));
    }

    public Result deregisters(String name, String instanceId) {
        return deregisters(name, instanceId, 0);
    }

    public Result deregisters(String name, String instanceId, long registrationIndex) {
        return send(next().setDeregisterService(DeregisterService.newBuilder()
                .setName(name)
                .setId(instanceId)
                .setRegistrationIndex(registrationIndex)));
    }

    // ---- keys ------------------------------------------------------------------------------------------------------

    public Result puts(String key, String value) {
        return send(next().setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value))));
    }

    /** Writes a value that ends after this time. */
    public Result putsFor(long ttlMillis, String key, String value) {
        return puts(key, value, Lifetime.newBuilder().setTtlMillis(ttlMillis));
    }

    /** Writes a value that ends with this session. */
    public Result putsWithSession(String key, String value) {
        return puts(key, value, Lifetime.newBuilder().setWithSession(true));
    }

    public Result puts(String key, String value, Lifetime.Builder lifetime) {
        return send(next().setVersion(FormatVersions.WITH_TRANSACTIONS)
                .setPut(Put.newBuilder()
                        .setKey(key)
                        .setValue(ByteString.copyFromUtf8(value))
                        .setLifetime(lifetime)));
    }

    /** Deletes keys by prefix. A limit of 0 stands for all of them. */
    public Result deletesAll(String prefix, int limit) {
        return send(next().setVersion(FormatVersions.WITH_TRANSACTIONS)
                .setDeleteKeys(DeleteKeys.newBuilder().setPrefix(prefix).setLimit(limit)));
    }

    public Result deletes(String key) {
        return send(next().setDelete(Delete.newBuilder().setKey(key)));
    }

    public Result swaps(CompareAndSet.Builder compareAndSet) {
        return send(next().setCompareAndSet(compareAndSet));
    }

    public Result transacts(Transact transact) {
        return send(next().setVersion(FormatVersions.WITH_TRANSACTIONS).setTransact(transact));
    }

    // ---- counters and barriers -------------------------------------------------------------------------------------

    public Result adds(String counter, long delta) {
        return updates(UpdateCounter.newBuilder()
                .setName(counter)
                .setAdd(AddToCounter.newBuilder().setDelta(delta)));
    }

    public Result adds(String counter, long delta, long floor) {
        return updates(UpdateCounter.newBuilder()
                .setName(counter)
                .setAdd(AddToCounter.newBuilder()
                        .setDelta(delta)
                        .setHasFloor(true)
                        .setFloor(floor)));
    }

    public Result sets(String counter, long value) {
        return updates(UpdateCounter.newBuilder().setName(counter).setSet(value));
    }

    public Result swaps(String counter, long expected, long newValue) {
        return updates(UpdateCounter.newBuilder()
                .setName(counter)
                .setCompareAndSet(
                        CompareAndSetCounter.newBuilder().setExpected(expected).setNewValue(newValue)));
    }

    public Result updates(UpdateCounter.Builder update) {
        return send(next().setVersion(2).setUpdateCounter(update));
    }

    public Result arrives(String barrier, int parties) {
        return send(next().setVersion(2)
                .setArriveAtBarrier(ArriveAtBarrier.newBuilder()
                        .setName(barrier)
                        .setParties(parties)
                        .setHolder(holder)));
    }

    public Result leaves(String barrier) {
        return send(next().setVersion(2)
                .setLeaveBarrier(LeaveBarrier.newBuilder().setName(barrier).setHolder(holder)));
    }
}
