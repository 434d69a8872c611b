package io.balsa.statemachine.internal.state.locks;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.raft.internal.state.sessions.ByteBudget;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.CancelAcquire;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.RenewLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.state.FormatVersions;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.collections.Chain;
import io.balsa.statemachine.internal.state.sessions.Holding;
import io.balsa.statemachine.internal.state.sessions.LiveSession;
import io.balsa.statemachine.internal.state.sessions.LockClaim;
import io.balsa.statemachine.internal.state.sessions.NamedLock;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.sessions.Waiter;
import io.balsa.statemachine.internal.state.tables.HeapSize;
import io.balsa.statemachine.internal.state.tables.ParkedReads;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.SnapshotSection;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.tables.StateTable;
import io.balsa.statemachine.internal.state.time.Deadlines;
import io.balsa.statemachine.internal.state.time.Expiring;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntSupplier;

/**
 * Stores the locks and grants them, strictly in the order of requests in all modes.
 *
 * <p>A lock that becomes free is granted to its waiters at the end of the log entry, after all expired sessions, locks and
 * waits are removed and the command is executed. This has three effects. No lock is granted to a waiter whose session ends
 * in the same entry. One entry grants an exclusive lock only once, so its index can be the fencing token. Readers that wait
 * next to each other get the lock together.
 */
public final class LockTable {
    /** The heap of a lock without its name, holders and waiters. */
    private static final int LOCK_HEAP_BYTES = 128;

    /** The heap of a holder or a waiter without its data. */
    private static final int HOLDER_HEAP_BYTES = 250;

    private final StateMachineLimits limits;
    private final LockChecks checks;
    private final ReplicatedClock clock;
    private final Deadlines deadlines;
    private final ParkedReads parkedReads;
    private final IntSupplier usedFormat;
    private final StateTable<String, NamedLock> byName = StateTable.sorted();
    private final ByteBudget dataBudget;

    /** Locks that lost a holder or a waiter in this entry, so that other waiters may get them. */
    private final TreeSet<NamedLock> left =
            new TreeSet<>(Comparator.comparingLong(NamedLock::id).thenComparing(NamedLock::name));

    /** The locks that have waiters. */
    private final Chain<NamedLock> waitedFor = new Chain<>();

    /** The holders and waiters that have data. */
    private int dataCount;

    private int holderCount;
    private int waiterCount;

    /** The heap of all names. */
    private long nameHeapBytes;

    public LockTable(
            StateMachineLimits limits,
            ReplicatedClock clock,
            Deadlines deadlines,
            ParkedReads parkedReads,
            IntSupplier usedFormat) {
        this.limits = limits;
        this.checks = new LockChecks(limits);
        this.clock = clock;
        this.deadlines = deadlines;
        this.parkedReads = parkedReads;
        this.usedFormat = usedFormat;
        dataBudget = new ByteBudget(limits.of(StateLimit.ALL_HOLDER_DATA_BYTES));
    }

    // ---- commands --------------------------------------------------------------------------------------------------

    public Result acquire(LiveSession session, AcquireLock command) throws Refused {
        Holding holding = acquireIfUnused(session, command);
        return holding != null ? Results.granted(holding) : acquireInUse(session, command);
    }

    public boolean hasWaiters() {
        return waiterCount > 0;
    }

    /** Checks a command, and grants the lock if it has no holder and no waiter. Otherwise returns null and changes nothing. */
    public Holding acquireIfUnused(LiveSession session, AcquireLock command) throws Refused {
        checks.acquire(command);
        if (byName.containsKey(command.getName())) {
            return null;
        }
        LockClaim claim = claim(session, command);
        checkRoomForLocks(1);
        checkRoom(claim, 1);
        return grant(create(command), clock.index(), claim, 1, command.getTtlMillis());
    }

    /** Executes a command for which {@link #acquireIfUnused} has returned null. */
    public Result acquireInUse(LiveSession session, AcquireLock command) throws Refused {
        LockClaim claim = claim(session, command);
        NamedLock lock = byName.get(command.getName());
        beforeChange(lock);
        // A holder may have expired at the time of this entry. Waiters come before the new request.
        grantToWaiters(lock);
        if (lock.isVacant()) {
            lock.become(command.getCapacity());
        } else if (lock.capacity() != command.getCapacity()) {
            throw LockChecks.otherKind(lock, command);
        }
        Holding holding = lock.find(session.id(), command.getHolder());
        if (holding != null) {
            return enterAgain(holding, claim, command);
        }
        if (lock.waiterCount() == 0 && lock.admits(claim)) {
            checkRoom(claim, 1);
            checkRoomAmongHolders(lock);
            return grantAtOnce(claim, command);
        }
        if (command.getWaitMillis() == 0) {
            return Results.held(lock.firstHolding());
        }
        return enqueue(lock, claim, command);
    }

    private Result grantAtOnce(LockClaim claim, AcquireLock command) {
        NamedLock lock = byName.get(command.getName());
        if (lock == null) {
            lock = create(command);
        } else {
            beforeChange(lock);
        }
        return Results.granted(grant(lock, clock.index(), claim, 1, command.getTtlMillis()));
    }

    private NamedLock create(AcquireLock command) {
        NamedLock lock = new NamedLock(clock.index(), command.getName(), command.getCapacity());
        add(lock);
        return lock;
    }

    private static LockClaim claim(LiveSession session, AcquireLock command) {
        return new LockClaim(session, command.getHolder(), command.getMode(), command.getPermits(), command.getData());
    }

    private Result enterAgain(Holding holding, LockClaim claim, AcquireLock command) throws Refused {
        NamedLock lock = holding.lock();
        LockChecks.again("holds", lock.name(), lock.mode(), claim.mode());
        if (holding.count() >= limits.of(StateLimit.HOLDS)) {
            throw Refused.limit("the holder has the lock " + limits.of(StateLimit.HOLDS) + " times");
        }
        if (!claim.data().isEmpty()) {
            checkRoomForData(claim);
            giveBackData(holding.data());
            holding.showAs(claim.data());
            useData(holding.data());
        }
        holding.enterAgain();
        putOff(holding, command.getTtlMillis());
        return Results.granted(holding);
    }

    private Result enqueue(NamedLock lock, LockClaim claim, AcquireLock command) throws Refused {
        long deadlineMillis = clock.millis() + command.getWaitMillis();
        Waiter waiter = lock.findWaiter(claim.session().id(), claim.holder());
        if (waiter != null) {
            return askAgain(waiter, claim, command, deadlineMillis);
        }
        if (lock.waiterCount() >= limits.of(StateLimit.WAITERS_PER_LOCK)) {
            throw Refused.limit("there are " + limits.of(StateLimit.WAITERS_PER_LOCK) + " waiters for the lock");
        }
        if (waiterCount >= limits.of(StateLimit.WAITERS)) {
            throw Refused.limit("there are " + limits.of(StateLimit.WAITERS) + " waiters");
        }
        checkRoom(claim, 1);
        int position = lock.holderCount() + lock.waiterCount();
        int maxSilenceMillis =
                usedFormat.getAsInt() >= FormatVersions.WITH_SILENT_WAITERS ? command.getMaxSilenceMillis() : 0;
        addWaiter(
                new Waiter(clock.index(), lock, claim, command.getTtlMillis(), 1, clock.millis(), maxSilenceMillis),
                deadlineMillis);
        return Results.queued(position);
    }

    private Result askAgain(Waiter waiter, LockClaim claim, AcquireLock command, long deadlineMillis) throws Refused {
        NamedLock lock = waiter.lock();
        LockChecks.again("waits for", lock.name(), waiter.claim().mode(), claim.mode());
        if (waiter.count() >= limits.of(StateLimit.HOLDS)) {
            throw Refused.limit("the holder asked for the lock " + limits.of(StateLimit.HOLDS) + " times");
        }
        if (!claim.data().isEmpty()) {
            checkRoomForData(claim);
            giveBackData(waiter.claim().data());
            waiter.showAs(claim.data());
            useData(claim.data());
        }
        waiter.askAgain(command.getTtlMillis());
        deadlines.put(waiter, Math.max(waiter.deadlineMillis(), deadlineMillis));
        return Results.queued(lock.positionOf(waiter));
    }

    private void checkRoomForLocks(int added) throws Refused {
        if (byName.size() + added > limits.of(StateLimit.LOCKS)) {
            throw Refused.limit("there are " + limits.of(StateLimit.LOCKS) + " locks");
        }
    }

    /**
     * Checks the limits for more holders or waiters of any locks.
     *
     * @param claim of the last one
     */
    private void checkRoom(LockClaim claim, int added) throws Refused {
        if (holderCount + waiterCount + added > limits.of(StateLimit.HOLDERS_AND_WAITERS)) {
            throw Refused.limit(
                    "there are " + limits.of(StateLimit.HOLDERS_AND_WAITERS) + " holders and waiters of locks");
        }
        checkRoomForData(claim);
    }

    private void checkRoomForData(LockClaim claim) throws Refused {
        if (!claim.data().isEmpty() && dataBudget.isExhausted()) {
            throw Refused.limit("the data of holders have " + limits.of(StateLimit.ALL_HOLDER_DATA_BYTES) + " bytes");
        }
    }

    private void checkRoomAmongHolders(NamedLock lock) throws Refused {
        if (lock.holderCount() >= limits.of(StateLimit.HOLDERS_PER_LOCK)) {
            throw Refused.limit("there are " + limits.of(StateLimit.HOLDERS_PER_LOCK) + " holders of the lock");
        }
    }

    public Result renew(LiveSession session, RenewLock command) throws Refused {
        checks.name(command.getName());
        checks.ttl(command.getTtlMillis());
        Holding holding =
                find(command.getName(), session, command.getOwnerSession(), command.getHolder(), command.getToken());
        // Another session may renew it. If its own has ended, the next step of expiry frees it, whatever its deadline.
        if (holding == null || holding.session().isEnding()) {
            return Results.NOT_HOLDER;
        }
        beforeChange(holding.lock());
        putOff(holding, command.getTtlMillis());
        return Results.granted(holding);
    }

    public Result release(LiveSession session, ReleaseLock command) throws Refused {
        checks.name(command.getName());
        Holding holding =
                find(command.getName(), session, command.getOwnerSession(), command.getHolder(), command.getToken());
        return holding == null ? Results.NOT_HOLDER : leaveOnce(holding);
    }

    /**
     * The holding with this token, or null.
     *
     * @param session of the command, or null
     * @param ownerSession the session that holds the lock; 0 for that of the command
     */
    public Holding find(String name, LiveSession session, long ownerSession, long holder, long token) throws Refused {
        if (ownerSession == 0 && session == null) {
            throw Refused.invalid("the holder of a lock without its session");
        }
        NamedLock lock = byName.get(name);
        return lock == null ? null : lock.find(ownerSession == 0 ? session.id() : ownerSession, holder, token);
    }

    /** Takes back one acquire of a handle, which waits or got the lock meanwhile. */
    public Result cancel(LiveSession session, CancelAcquire command) throws Refused {
        checks.name(command.getName());
        NamedLock lock = byName.get(command.getName());
        if (lock == null) {
            return Results.NOT_HOLDER;
        }
        Holding holding = lock.find(session.id(), command.getHolder());
        if (holding != null) {
            return leaveOnce(holding);
        }
        Waiter waiter = lock.findWaiter(session.id(), command.getHolder());
        if (waiter == null) {
            return Results.NOT_HOLDER;
        }
        beforeChange(lock);
        waiter.takeBackOne();
        if (waiter.count() == 0) {
            giveUp(waiter);
        }
        return Results.released(waiter.count());
    }

    private Result leaveOnce(Holding holding) {
        beforeChange(holding.lock());
        holding.leaveOnce();
        if (holding.count() == 0) {
            free(holding);
        }
        return Results.released(holding.count());
    }

    // ---- transactions ----------------------------------------------------------------------------------------------

    /**
     * Whether a transaction can acquire a lock. Changes nothing, and refuses what would exceed a limit. {@link #grantFreed} was called before.
     *
     * @param earlier how many locks the transaction acquires before this one
     */
    public boolean canAcquire(LiveSession session, AcquireLock command, int earlier) throws Refused {
        checks.acquire(command);
        if (command.getWaitMillis() != 0) {
            throw Refused.invalid("a transaction does not wait for a lock");
        }
        LockClaim claim = claim(session, command);
        NamedLock lock = byName.get(command.getName());
        if (lock == null) {
            checkRoomForLocks(earlier + 1);
            checkRoom(claim, earlier + 1);
            return true;
        }
        if (lock.capacity() != command.getCapacity()) {
            throw LockChecks.otherKind(lock, command);
        }
        if (lock.waiterCount() > 0 || !lock.admits(claim) || lock.find(session.id(), command.getHolder()) != null) {
            return false;
        }
        checkRoom(claim, earlier + 1);
        checkRoomAmongHolders(lock);
        return true;
    }

    /** Acquires a lock that {@link #canAcquire} has found free. */
    public Result acquireChecked(LiveSession session, AcquireLock command) {
        return grantAtOnce(claim(session, command), command);
    }

    /**
     * Whether a transaction can release a lock. Changes nothing.
     *
     * @param session of the transaction, or null
     */
    public boolean canRelease(LiveSession session, ReleaseLock command) throws Refused {
        checks.name(command.getName());
        Holding holding =
                find(command.getName(), session, command.getOwnerSession(), command.getHolder(), command.getToken());
        // No client knows a lock that was granted in this entry. If it were released, the next holder would get the
        // same token.
        return holding != null && holding.token() != clock.index();
    }

    // ---- ends ------------------------------------------------------------------------------------------------------

    /** Ends a holding at its deadline. */
    public void expire(Holding holding) {
        free(holding);
    }

    /** Ends a wait at its deadline. */
    public void expire(Waiter waiter) {
        giveUp(waiter);
    }

    /**
     * Releases the oldest locks of a session and ends its oldest waits. Those of one entry end together, also beyond the maximum, since snapshots
     * do not keep their order.
     *
     * @return their number
     */
    public long sessionEnded(LiveSession session, long maxCount) {
        long count = 0;
        long lastIndex = -1;
        // The iterator has moved on when it returns an element, so that one may be removed.
        for (Expiring claim : session.claims()) {
            if (count >= maxCount && claim.sinceIndex() != lastIndex) {
                break;
            }
            count++;
            lastIndex = claim.sinceIndex();
            if (claim instanceof Holding holding) {
                free(holding);
            } else {
                giveUp((Waiter) claim);
            }
        }
        return count;
    }

    private void free(Holding holding) {
        NamedLock lock = holding.lock();
        beforeChange(lock);
        lock.remove(holding, clock.index());
        holding.session().claims().unlink(holding);
        deadlines.remove(holding);
        giveBackData(holding.data());
        holderCount--;
        left.add(lock);
        parkedReads.wakeHolders(lock.name());
    }

    /** Ends a wait. Waiters behind it may now get the lock. */
    private void giveUp(Waiter waiter) {
        beforeChange(waiter.lock());
        removeWaiter(waiter);
        giveBackData(waiter.claim().data());
        left.add(waiter.lock());
    }

    // ---- grants ----------------------------------------------------------------------------------------------------

    /** Grants the locks that became free in this entry. Called at its end, and before a transaction. */
    public void grantFreed() {
        for (NamedLock lock = left.pollFirst(); lock != null; lock = left.pollFirst()) {
            grantToWaiters(lock);
            if (lock.isVacant()) {
                remove(lock);
            }
        }
    }

    /** Grants a lock to its waiters in their order, up to the first one that must go on waiting. Drops those of silent clients. */
    private void grantToWaiters(NamedLock lock) {
        for (Waiter waiter = lock.firstWaiter();
                waiter != null && lock.admits(waiter.claim());
                waiter = lock.firstWaiter()) {
            removeWaiter(waiter);
            // The grant counts the data again.
            giveBackData(waiter.claim().data());
            long ttlMillis = waiter.ttlMillisAt(clock.millis());
            if (ttlMillis > 0) {
                grant(lock, waiter.id(), waiter.claim(), waiter.count(), ttlMillis);
            }
        }
    }

    /** @param asked the index of the entry that asked for the lock */
    private Holding grant(NamedLock lock, long asked, LockClaim claim, int count, long ttlMillis) {
        long id = claim.mode() == LockMode.LOCK_MODE_EXCLUSIVE ? lock.id() : asked;
        Holding holding = new Holding(id, lock, claim, count, clock.index(), clock.millis());
        lock.add(holding, claim.mode(), clock.index());
        adopt(holding, clock.millis() + ttlMillis);
        parkedReads.wakeHolders(lock.name());
        return holding;
    }

    private void adopt(Holding holding, long deadlineMillis) {
        holding.session().claims().link(holding);
        deadlines.put(holding, deadlineMillis);
        useData(holding.data());
        holderCount++;
    }

    private void putOff(Holding holding, long ttlMillis) {
        deadlines.put(holding, Math.max(holding.deadlineMillis(), clock.millis() + ttlMillis));
    }

    private void addWaiter(Waiter waiter, long deadlineMillis) {
        waiter.lock().add(waiter);
        if (waiter.lock().waiterCount() == 1) {
            waitedFor.link(waiter.lock());
        }
        waiter.session().claims().link(waiter);
        deadlines.put(waiter, deadlineMillis);
        useData(waiter.claim().data());
        waiterCount++;
    }

    private void removeWaiter(Waiter waiter) {
        waiter.lock().remove(waiter);
        if (waiter.lock().waiterCount() == 0) {
            waitedFor.unlink(waiter.lock());
        }
        waiter.session().claims().unlink(waiter);
        deadlines.remove(waiter);
        waiterCount--;
        parkedReads.wake(
                new ParkedReads.LockTopic(waiter.lock().name(), waiter.session().id(), waiter.holder()));
    }

    // ---- the state -------------------------------------------------------------------------------------------------

    /** Must be called before a lock, one of its holders or one of its waiters changes. */
    private void beforeChange(NamedLock lock) {
        byName.beforeChange(lock.name());
    }

    /** Fixes the current locks for a snapshot. */
    public SnapshotSection cut() {
        return byName.cut((name, lock) -> List.of(LockRecords.record(lock)));
    }

    /** Adds a lock from a snapshot. Its holders and waiters are added after it. */
    NamedLock restore(long id, String name, int capacity) {
        NamedLock lock = new NamedLock(id, name, capacity);
        add(lock);
        return lock;
    }

    private void add(NamedLock lock) {
        Invariant.check(byName.put(lock.name(), lock) == null, "a lock's name is used once");
        nameHeapBytes += HeapSize.of(lock.name());
    }

    private void remove(NamedLock lock) {
        if (byName.remove(lock.name(), lock)) {
            nameHeapBytes -= HeapSize.of(lock.name());
        }
    }

    /**
     * Adds the next holder of a lock from a snapshot.
     *
     * @param changedIndex the last entry that changed the lock's holders
     */
    void restore(Holding holding, LockMode mode, long changedIndex, long deadlineMillis) {
        holding.lock().add(holding, mode, changedIndex);
        adopt(holding, deadlineMillis);
    }

    /** Adds the next waiter of a lock from a snapshot. */
    void restore(Waiter waiter, long deadlineMillis) {
        addWaiter(waiter, deadlineMillis);
    }

    /** The lock of this name; null if it is free. */
    public NamedLock find(String name) {
        return byName.get(name);
    }

    /** All locks by name; a view. */
    Collection<NamedLock> all() {
        return byName.values();
    }

    /** The locks that have waiters, those that have had them longest first; a view. */
    Collection<NamedLock> waitedFor() {
        return waitedFor;
    }

    /**
     * The locks from a name on, in order; a view.
     *
     * @param inclusive whether the lock of exactly this name is included
     */
    Iterable<NamedLock> from(String name, boolean inclusive) {
        return byName.from(name, inclusive);
    }

    int holderCount() {
        return holderCount;
    }

    public long heapBytes() {
        return (long) byName.size() * LOCK_HEAP_BYTES
                + nameHeapBytes
                + (long) (holderCount + waiterCount) * HOLDER_HEAP_BYTES
                + dataBudget.usedBytes()
                + dataCount * HeapSize.of("");
    }

    private void useData(String data) {
        dataBudget.use(LockChecks.bytes(data));
        dataCount += data.isEmpty() ? 0 : 1;
    }

    private void giveBackData(String data) {
        dataBudget.giveBack(LockChecks.bytes(data));
        dataCount -= data.isEmpty() ? 0 : 1;
    }

    /** The bytes of the texts of all holders and waiters. */
    long dataBytes() {
        return dataBudget.usedBytes();
    }
}
