package io.balsa.statemachine.internal.state.locks;

import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.AwaitLock;
import io.balsa.statemachine.internal.proto.AwaitedLock;
import io.balsa.statemachine.internal.proto.GetLock;
import io.balsa.statemachine.internal.proto.ListLocks;
import io.balsa.statemachine.internal.proto.LockHolder;
import io.balsa.statemachine.internal.proto.LockList;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.LockWaiter;
import io.balsa.statemachine.internal.proto.WatchLock;
import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.sessions.Holding;
import io.balsa.statemachine.internal.state.sessions.NamedLock;
import io.balsa.statemachine.internal.state.sessions.Waiter;
import io.balsa.statemachine.internal.state.tables.Checks;
import io.balsa.statemachine.internal.state.tables.Refused;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;
import io.balsa.statemachine.internal.state.time.ReplicatedClock;
import java.util.Comparator;
import java.util.Optional;

/** Answers queries about locks. */
public final class LockQueries {
    /** A list of locks has only the first holders of each lock. A query for one lock has them all. */
    private static final int MAX_LISTED_HOLDERS = 10;

    private static final int MAX_LISTED_LOCKS = 1000;
    /** Commands wait while a list is made. After so many skipped locks, a page is filled with whatever follows. */
    private static final int MAX_SKIPPED_LOCKS = 10_000;

    private static final int MAX_COMPARED_LOCKS = 10_000;

    private final StateMachineLimits limits;
    private final Checks checks;
    private final ReplicatedClock clock;
    private final LockTable locks;

    public LockQueries(StateMachineLimits limits, ReplicatedClock clock, LockTable locks) {
        this.limits = limits;
        this.checks = new Checks(limits);
        this.clock = clock;
        this.locks = locks;
    }

    private void checkName(String name) throws Refused {
        checks.name("the lock's name", name);
    }

    public Answer get(GetLock query) throws Refused {
        checkName(query.getName());
        LockState.Builder answer = stateOf(query.getName());
        NamedLock lock = locks.find(query.getName());
        if (lock != null) {
            fill(answer, lock);
            long bytes = addHolders(answer, lock, Integer.MAX_VALUE);
            addWaiters(answer, lock, limits.of(StateLimit.ANSWER_BYTES) - bytes);
        }
        return Answer.newBuilder().setLockState(answer).build();
    }

    private LockState.Builder stateOf(String name) {
        return LockState.newBuilder()
                .setName(name)
                .setNowMillis(clock.presentMillis())
                .setIndex(clock.index());
    }

    /** Looks only at locks with waiters, and at a limited number of them, since commands wait meanwhile. */
    private Answer longestWaits(String prefix, int limit) {
        LockList.Builder answer = LockList.newBuilder();
        locks.waitedFor().stream()
                .limit(MAX_COMPARED_LOCKS)
                .filter(lock -> lock.name().startsWith(prefix))
                .sorted(Comparator.comparingLong(lock -> lock.firstWaiter().sinceMillis()))
                .limit(limit)
                .forEach(lock -> {
                    LockState.Builder listed = stateOf(lock.name());
                    fill(listed, lock);
                    listed.addWaiters(copyOf(lock.firstWaiter()));
                    answer.addLocks(listed);
                });
        return Answer.newBuilder().setLockList(answer).build();
    }

    private static void fill(LockState.Builder answer, NamedLock lock) {
        Holding first = lock.firstHolding();
        answer.setHeld(true)
                .setSession(first.session().id())
                .setHolder(first.holder())
                .setToken(first.token())
                .setCount(first.count())
                .setGrantedMillis(first.grantedMillis())
                .setDeadlineMillis(first.deadlineMillis())
                .setClientName(first.session().clientName())
                .setWaiterCount(lock.waiterCount())
                .setMode(lock.mode())
                .setCapacity(lock.capacity())
                .setPermits(lock.permits())
                .setHolderCount(lock.holderCount())
                .setVersion(lock.version());
    }

    /** @return the bytes of the holders */
    private long addHolders(LockState.Builder answer, NamedLock lock, int most) {
        long bytes = 0;
        for (Holding holding : lock.holdings()) {
            LockHolder copy = LockHolder.newBuilder()
                    .setSession(holding.session().id())
                    .setHolder(holding.holder())
                    .setClientName(holding.session().clientName())
                    .setToken(holding.token())
                    .setCount(holding.count())
                    .setPermits(holding.permits())
                    .setGrantedMillis(holding.grantedMillis())
                    .setDeadlineMillis(holding.deadlineMillis())
                    .setData(holding.data())
                    .build();
            if (answer.getHoldersCount() >= most
                    || bytes + copy.getSerializedSize() > limits.of(StateLimit.ANSWER_BYTES)) {
                break;
            }
            bytes += copy.getSerializedSize();
            answer.addHolders(copy);
        }
        return bytes;
    }

    private static void addWaiters(LockState.Builder answer, NamedLock lock, long maxBytes) {
        long bytes = 0;
        for (Waiter waiter : lock.waiters()) {
            LockWaiter copy = copyOf(waiter);
            bytes += copy.getSerializedSize();
            if (bytes > maxBytes) {
                return;
            }
            answer.addWaiters(copy);
        }
    }

    private static LockWaiter copyOf(Waiter waiter) {
        return LockWaiter.newBuilder()
                .setSession(waiter.session().id())
                .setHolder(waiter.holder())
                .setClientName(waiter.session().clientName())
                .setDeadlineMillis(waiter.deadlineMillis())
                .setMode(waiter.claim().mode())
                .setPermits(waiter.claim().permits())
                .setSinceMillis(waiter.sinceMillis())
                .setData(waiter.claim().data())
                .build();
    }

    /** Empty while the handle waits for the lock. */
    public Optional<Answer> await(AwaitLock query) throws Refused {
        checkName(query.getName());
        AwaitedLock.Builder answer = AwaitedLock.newBuilder();
        NamedLock lock = locks.find(query.getName());
        if (lock != null && lock.findWaiter(query.getSession(), query.getHolder()) != null) {
            return Optional.empty();
        }
        Holding holding = lock == null ? null : lock.find(query.getSession(), query.getHolder());
        if (holding != null) {
            answer.setGranted(true).setToken(holding.token()).setDeadlineMillis(holding.deadlineMillis());
        }
        return Optional.of(Answer.newBuilder().setAwaitedLock(answer).build());
    }

    /** Empty while the holders are those that the client has seen. */
    public Optional<Answer> watch(WatchLock query) throws Refused {
        checkName(query.getName());
        NamedLock lock = locks.find(query.getName());
        if ((lock == null ? 0 : lock.version()) == query.getSeenVersion()) {
            return Optional.empty();
        }
        LockState.Builder answer = stateOf(query.getName());
        if (lock != null) {
            fill(answer, lock);
            addHolders(answer, lock, Integer.MAX_VALUE);
        }
        return Optional.of(Answer.newBuilder().setLockState(answer).build());
    }

    public Answer list(ListLocks query) throws Refused {
        checks.nameOrEmpty("the prefix", query.getPrefix());
        checks.nameOrEmpty("after_name", query.getAfterName());
        int limit = query.getLimit() > 0 && query.getLimit() < MAX_LISTED_LOCKS ? query.getLimit() : MAX_LISTED_LOCKS;
        if (query.getLongestWaits()) {
            return longestWaits(query.getPrefix(), limit);
        }
        // The list begins at the later of the two. A lock whose name is the prefix itself belongs to it.
        boolean goesOn = query.getAfterName().compareTo(query.getPrefix()) >= 0
                && !query.getAfterName().isEmpty();
        String from = goesOn ? query.getAfterName() : query.getPrefix();
        LockList.Builder answer = LockList.newBuilder();
        long bytes = 0;
        int skipped = 0;
        for (NamedLock lock : locks.from(from, !goesOn)) {
            if (!lock.name().startsWith(query.getPrefix())) {
                break;
            }
            if (query.getSkipUncontended() && lock.waiterCount() == 0 && skipped < MAX_SKIPPED_LOCKS) {
                skipped++;
                continue;
            }
            LockState.Builder listed = stateOf(lock.name());
            fill(listed, lock);
            addHolders(listed, lock, MAX_LISTED_HOLDERS);
            LockState built = listed.build();
            bytes += built.getSerializedSize();
            // At least one lock, so that the next page begins later.
            boolean isFull = answer.getLocksCount() >= limit || bytes > limits.of(StateLimit.ANSWER_BYTES);
            if (isFull && answer.getLocksCount() > 0) {
                answer.setMore(true);
                break;
            }
            answer.addLocks(built);
        }
        return Answer.newBuilder().setLockList(answer).build();
    }
}
