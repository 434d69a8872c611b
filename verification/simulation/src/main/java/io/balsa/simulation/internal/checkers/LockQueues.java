package io.balsa.simulation.internal.checkers;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.raft.core.LogEntry;
import io.balsa.simulation.WorkloadContext;
import io.balsa.statemachine.CoordinationStateMachine;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Answer;
import io.balsa.statemachine.internal.proto.CancelAcquire;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.Condition;
import io.balsa.statemachine.internal.proto.GetLock;
import io.balsa.statemachine.internal.proto.LockCondition;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.Query;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.RenewLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Transact;
import io.balsa.statemachine.internal.proto.Transacted;
import io.balsa.statemachine.session.LockId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Computes from the log alone which client holds a lock and which clients wait for it. The rules: strictly first come,
 * first served; a writer holds a lock alone; there are never more holders than permits; a client that died or gave up
 * blocks no other one.
 *
 * <p>This is the simplest model that can be right: one queue for each lock, searched from its beginning.
 */
public final class LockQueues {
    private static final int FORMAT_WITH_SILENT_WAITERS = 10;

    /** The place of one handle in the queue of a lock. It holds the lock if it has a token, otherwise it waits. */
    private static final class Part {
        private final long session;
        private final long holder;
        private final LockMode mode;
        private final int permits;
        private final int capacity;
        private long maxSilenceMillis;
        private long ttlMillis;
        private long untilMillis;
        private int count = 1;
        private long token;

        private Part(long session, AcquireLock acquire, long untilMillis) {
            this.session = session;
            this.holder = acquire.getHolder();
            this.mode = acquire.getMode();
            this.permits = acquire.getPermits();
            this.capacity = acquire.getCapacity();
            this.ttlMillis = acquire.getTtlMillis();
            this.untilMillis = untilMillis;
        }

        private boolean isHeld() {
            return token != 0;
        }

        @Override
        public String toString() {
            return describe(session, holder, token, untilMillis);
        }
    }

    private final WorkloadContext context;
    private final CoordinationStateMachine reference;
    private final SessionTimes sessions;
    private final LockObservers observers;
    private final Map<String, List<Part>> queues = new HashMap<>();
    private final Set<String> changed = new TreeSet<>();
    private final Set<LockMode> modesHeld = new HashSet<>();

    /**
     * @param reference a state machine that has applied all entries up to the present one
     * @param observers are told of each change of a lock
     */
    public LockQueues(
            WorkloadContext context,
            CoordinationStateMachine reference,
            SessionTimes sessions,
            LockObservers observers) {
        this.context = context;
        this.reference = reference;
        this.sessions = sessions;
        this.observers = observers;
    }

    /** The modes in which locks were held so far. */
    public Set<LockMode> modesHeld() {
        return modesHeld;
    }

    /** Whether the lock with this id is held. */
    boolean isHeld(LockId id) {
        Part part = find(id.name(), id.session(), id.holder());
        return part != null && part.isHeld() && part.token == id.token();
    }

    /** Called for every entry. It advances the time, so sessions may have ended. */
    public void pass(LogEntry entry) {
        queues.forEach((name, queue) -> {
            if (queue.removeIf(part -> part.untilMillis <= entry.timeMillis() || !sessions.lasts(part.session))) {
                changed.add(name);
            }
        });
    }

    /** Called when a command is executed. A repeated command is reported only once. */
    public void executed(LogEntry entry, Command command, Result result) {
        if (result.hasError()) {
            return;
        }
        switch (command.getOperationCase()) {
            case ACQUIRE_LOCK -> {
                // First the locks that the time of this entry has freed.
                grant(entry);
                acquire(command.getSession(), command.getAcquireLock(), entry.timeMillis());
            }
            case RENEW_LOCK -> renew(command.getSession(), command.getRenewLock(), entry.timeMillis());
            case RELEASE_LOCK -> release(command.getSession(), command.getReleaseLock());
            case CANCEL_ACQUIRE -> cancel(command.getSession(), command.getCancelAcquire());
            case CLOSE_SESSION -> pass(entry);
            case TRANSACT -> transact(entry, command.getSession(), command.getTransact(), result.getTransacted());
            default -> {
                // All other commands change no lock.
            }
        }
    }

    private void acquire(long session, AcquireLock acquire, long nowMillis) {
        changed.add(acquire.getName());
        List<Part> queue = queues.computeIfAbsent(acquire.getName(), name -> new ArrayList<>());
        Part part = find(acquire.getName(), session, acquire.getHolder());
        if (part != null) {
            if (part.isHeld() || acquire.getWaitMillis() > 0) {
                part.count++;
                part.ttlMillis = Math.max(part.ttlMillis, acquire.getTtlMillis());
                long byMillis = part.isHeld() ? acquire.getTtlMillis() : acquire.getWaitMillis();
                part.untilMillis = Math.max(part.untilMillis, nowMillis + byMillis);
            }
            return;
        }
        Part last = new Part(session, acquire, nowMillis + acquire.getWaitMillis());
        last.maxSilenceMillis =
                reference.usedFormat() >= FORMAT_WITH_SILENT_WAITERS ? acquire.getMaxSilenceMillis() : 0;
        queue.add(last);
        if (acquire.getWaitMillis() == 0 && !isTurnOf(last, queue)) {
            queue.remove(last);
        }
    }

    /** Checks the conditions on locks, and does what the transaction says that it has done. */
    private void transact(LogEntry entry, long session, Transact transact, Transacted done) {
        grant(entry);
        for (int i = 0; i < transact.getConditionsCount(); i++) {
            Condition condition = transact.getConditions(i);
            boolean isDecided = done.getFailedCondition() == 0 || i < done.getFailedCondition();
            if (condition.hasLock() && isDecided) {
                boolean held = i + 1 != done.getFailedCondition();
                context.require(
                        holds(session, condition.getLock()) == held,
                        "lock-condition",
                        () -> String.format(
                                Locale.ROOT,
                                "the transaction of entry %d finds that %s: %s",
                                entry.index(),
                                condition.getLock(),
                                held));
            }
        }
        if (done.getFailedAction() != 0) {
            return;
        }
        for (Action action : done.getFailedCondition() == 0 ? transact.getThenList() : transact.getOtherwiseList()) {
            if (action.hasAcquireLock()) {
                acquire(session, action.getAcquireLock(), entry.timeMillis());
            } else if (action.hasReleaseLock()) {
                release(session, action.getReleaseLock());
            }
        }
    }

    private boolean holds(long session, LockCondition condition) {
        if (condition.getFree()) {
            return queues.getOrDefault(condition.getName(), List.of()).stream().noneMatch(Part::isHeld);
        }
        LockCondition.Holder holder = condition.getHeldBy();
        Part part = find(condition.getName(), owner(holder.getSession(), session), holder.getHolder());
        return part != null && part.isHeld() && part.token == holder.getToken();
    }

    private void renew(long session, RenewLock renew, long nowMillis) {
        Part part = find(renew.getName(), owner(renew.getOwnerSession(), session), renew.getHolder());
        if (part != null && part.isHeld() && part.token == renew.getToken()) {
            changed.add(renew.getName());
            part.untilMillis = Math.max(part.untilMillis, nowMillis + renew.getTtlMillis());
        }
    }

    private void release(long session, ReleaseLock release) {
        Part part = find(release.getName(), owner(release.getOwnerSession(), session), release.getHolder());
        if (part != null && part.isHeld() && part.token == release.getToken()) {
            leave(release.getName(), part);
        }
    }

    private void cancel(long session, CancelAcquire cancel) {
        Part part = find(cancel.getName(), session, cancel.getHolder());
        if (part != null) {
            leave(cancel.getName(), part);
        }
    }

    private static long owner(long named, long session) {
        return named == 0 ? session : named;
    }

    private void leave(String name, Part part) {
        changed.add(name);
        part.count--;
        if (part.count == 0) {
            queues.get(name).remove(part);
        }
    }

    private Part find(String name, long session, long holder) {
        for (Part part : queues.getOrDefault(name, List.of())) {
            if (part.session == session && part.holder == holder) {
                return part;
            }
        }
        return null;
    }

    /** Called at the end of an entry. Checks that exactly the clients whose turn has come hold the lock. */
    public void settle(LogEntry entry) {
        grant(entry);
        for (String name : changed) {
            compare(entry, name);
        }
        changed.clear();
    }

    private void grant(LogEntry entry) {
        for (String name : changed) {
            List<Part> queue = queues.getOrDefault(name, List.of());
            for (Part part : List.copyOf(queue)) {
                if (!part.isHeld() && isTurnOf(part, queue)) {
                    part.token = entry.index();
                    part.untilMillis = entry.timeMillis() + part.ttlMillis;
                    long heardMillis = sessions.lastCommandMillis(part.session);
                    if (part.maxSilenceMillis > 0 && entry.timeMillis() - heardMillis > part.maxSilenceMillis / 2) {
                        part.untilMillis = Math.min(part.untilMillis, heardMillis + part.maxSilenceMillis);
                    }
                    if (part.untilMillis > entry.timeMillis()) {
                        modesHeld.add(part.mode);
                    } else {
                        queue.remove(part);
                    }
                }
            }
        }
    }

    /** Whether every client before this one holds the lock, and all of them may hold it together with this one. */
    private static boolean isTurnOf(Part part, List<Part> queue) {
        int permits = part.permits;
        for (Part other : queue) {
            if (other == part) {
                return permits <= part.capacity;
            }
            boolean shares = other.mode == part.mode && part.mode != LockMode.LOCK_MODE_EXCLUSIVE;
            if (!other.isHeld() || !shares) {
                return false;
            }
            permits += other.permits;
        }
        throw new IllegalStateException("a part stands in its own queue");
    }

    private void compare(LogEntry entry, String name) {
        List<String> expected = queues.getOrDefault(name, List.of()).stream()
                .map(Part::toString)
                .toList();
        LockState state = stateOf(name);
        observers.after(entry, state);
        List<String> there = partsOf(state);
        context.require(
                there.equals(expected),
                "lock-order",
                () -> String.format(
                        Locale.ROOT,
                        "after entry %d lock %s has %s, but according to the log it is %s",
                        entry.index(),
                        name,
                        there,
                        expected));
    }

    private LockState stateOf(String name) {
        byte[] query = Query.newBuilder()
                .setVersion(ServiceWatchers.QUERY_VERSION)
                .setGetLock(GetLock.newBuilder().setName(name))
                .build()
                .toByteArray();
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        reference.read(query, reply);
        try {
            return Answer.parseFrom(reply.join()).getLockState();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the state of a lock can't be read", e);
        }
    }

    private static List<String> partsOf(LockState state) {
        List<String> parts = new ArrayList<>();
        state.getHoldersList()
                .forEach(holder -> parts.add(describe(
                        holder.getSession(), holder.getHolder(), holder.getToken(), holder.getDeadlineMillis())));
        state.getWaitersList()
                .forEach(waiter ->
                        parts.add(describe(waiter.getSession(), waiter.getHolder(), 0, waiter.getDeadlineMillis())));
        return parts;
    }

    private static String describe(long session, long holder, long token, long untilMillis) {
        String part = token == 0 ? " waits until " : " holds with token " + token + " until ";
        return session + "/" + holder + part + untilMillis;
    }
}
