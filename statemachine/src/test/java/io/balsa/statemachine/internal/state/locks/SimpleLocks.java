package io.balsa.statemachine.internal.state.locks;

import io.balsa.raft.core.LogEntry;
import io.balsa.statemachine.internal.proto.AcquireLock;
import io.balsa.statemachine.internal.proto.Action;
import io.balsa.statemachine.internal.proto.Command;
import io.balsa.statemachine.internal.proto.LockGranted;
import io.balsa.statemachine.internal.proto.LockHeld;
import io.balsa.statemachine.internal.proto.LockMode;
import io.balsa.statemachine.internal.proto.ReleaseLock;
import io.balsa.statemachine.internal.proto.Result;
import io.balsa.statemachine.internal.proto.Transacted;
import io.balsa.statemachine.internal.state.sessions.Holding;
import io.balsa.statemachine.internal.state.sessions.NamedLock;
import io.balsa.statemachine.internal.state.sessions.Results;
import io.balsa.statemachine.internal.state.sessions.Waiter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** A simple model of the locks: one queue for each name, which every operation searches from its beginning. */
final class SimpleLocks {
    /** A handle in the queue of a lock. With a token it holds the lock, otherwise it waits. */
    static final class Part {
        private final long session;
        private final long holder;
        private final LockMode mode;
        private final int permits;
        private final int capacity;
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

        private boolean is(long otherSession, long otherHolder) {
            return session == otherSession && holder == otherHolder;
        }

        /** The state of a handle for the comparison with the real table. */
        @Override
        public String toString() {
            return (token == 0 ? "waits " : "holds by " + token + " ") + session + "/" + holder + " " + mode + " "
                    + permits + " of " + capacity + ", " + count + " times until " + untilMillis;
        }
    }

    private final Map<String, List<Part>> queues = new TreeMap<>();
    private final Map<Long, long[]> sessions = new HashMap<>();

    /**
     * Applies an entry.
     *
     * @param command empty if the entry has none, or one that was executed before
     * @param result that of the real table
     * @return what the real table should answer; its own answer if that is an error or not about locks
     */
    Result apply(LogEntry entry, Optional<Command> command, Result result) {
        pass(entry.timeMillis());
        Result expected = command.isPresent() && !result.hasError() ? execute(entry, command.get(), result) : result;
        grant(entry);
        return expected;
    }

    private void pass(long nowMillis) {
        sessions.values().removeIf(session -> session[1] <= nowMillis);
        queues.values()
                .forEach(queue ->
                        queue.removeIf(part -> part.untilMillis <= nowMillis || !sessions.containsKey(part.session)));
    }

    private Result execute(LogEntry entry, Command command, Result result) {
        long now = entry.timeMillis();
        if (command.hasOpenSession()) {
            long ttl = command.getOpenSession().getTtlMillis();
            sessions.put(result.getSessionOpened().getSession(), new long[] {ttl, now + ttl});
            return result;
        }
        switch (command.getOperationCase()) {
            case ACQUIRE_LOCK -> {
                // Waiters that got the lock by the time of the entry come before the command.
                grant(entry);
                acquire(command.getSession(), command.getAcquireLock(), now);
                grant(entry);
                return answer(command.getSession(), command.getAcquireLock());
            }
            case RENEW_LOCK -> {
                Part part = find(
                        command.getRenewLock().getName(),
                        command.getSession(),
                        command.getRenewLock().getHolder());
                if (part == null
                        || part.token == 0
                        || part.token != command.getRenewLock().getToken()) {
                    return Results.NOT_HOLDER;
                }
                part.untilMillis =
                        Math.max(part.untilMillis, now + command.getRenewLock().getTtlMillis());
                return granted(part);
            }
            case RELEASE_LOCK -> {
                return release(command.getSession(), command.getReleaseLock());
            }
            case TRANSACT -> {
                grant(entry);
                Transacted transacted = result.getTransacted();
                List<Action> actions = transacted.getFailedCondition() == 0
                        ? command.getTransact().getThenList()
                        : command.getTransact().getOtherwiseList();
                if (transacted.getFailedAction() == 0) {
                    actions.stream()
                            .filter(Action::hasReleaseLock)
                            .forEach(action ->
                                    release(action.getReleaseLock().getOwnerSession(), action.getReleaseLock()));
                    actions.stream()
                            .filter(Action::hasAcquireLock)
                            .forEach(action -> acquire(command.getSession(), action.getAcquireLock(), now));
                }
            }
            case CANCEL_ACQUIRE -> {
                Part part = find(
                        command.getCancelAcquire().getName(),
                        command.getSession(),
                        command.getCancelAcquire().getHolder());
                return part == null
                        ? Results.NOT_HOLDER
                        : leave(command.getCancelAcquire().getName(), part);
            }
            case CLOSE_SESSION -> {
                sessions.remove(command.getSession());
                queues.values().forEach(queue -> queue.removeIf(part -> part.session == command.getSession()));
            }
            default -> {}
        }
        return result;
    }

    private Result answer(long session, AcquireLock acquire) {
        List<Part> queue = queues.get(acquire.getName());
        Part part = find(acquire.getName(), session, acquire.getHolder());
        if (part != null && part.token != 0) {
            return granted(part);
        }
        return acquire.getWaitMillis() > 0
                ? Results.queued(queue.indexOf(part))
                : Result.newBuilder()
                        .setLockHeld(LockHeld.newBuilder()
                                .setSession(queue.get(0).session)
                                .setToken(queue.get(0).token))
                        .build();
    }

    private static Result granted(Part part) {
        return Result.newBuilder()
                .setLockGranted(LockGranted.newBuilder()
                        .setToken(part.token)
                        .setCount(part.count)
                        .setDeadlineMillis(part.untilMillis))
                .build();
    }

    /** Every command keeps its session alive. */
    void isAlive(long session, long nowMillis) {
        long[] times = sessions.get(session);
        if (times != null && times[1] > nowMillis) {
            times[1] = nowMillis + times[0];
        }
    }

    private void acquire(long session, AcquireLock acquire, long now) {
        List<Part> queue = queues.computeIfAbsent(acquire.getName(), name -> new ArrayList<>());
        Part part = find(acquire.getName(), session, acquire.getHolder());
        if (part != null && (part.token != 0 || acquire.getWaitMillis() > 0)) {
            part.count++;
            long by = part.token != 0 ? acquire.getTtlMillis() : acquire.getWaitMillis();
            part.untilMillis = Math.max(part.untilMillis, now + by);
            part.ttlMillis = Math.max(part.ttlMillis, acquire.getTtlMillis());
        } else if (part == null) {
            Part last = new Part(session, acquire, now + acquire.getWaitMillis());
            queue.add(last);
            if (acquire.getWaitMillis() == 0 && !isTurnOf(queue, last)) {
                queue.remove(last);
            }
        }
    }

    private Result release(long session, ReleaseLock release) {
        Part part = find(release.getName(), session, release.getHolder());
        return part != null && part.token != 0 && part.token == release.getToken()
                ? leave(release.getName(), part)
                : Results.NOT_HOLDER;
    }

    private Result leave(String name, Part part) {
        part.count--;
        if (part.count == 0) {
            queues.get(name).remove(part);
        }
        return Results.released(part.count);
    }

    private Part find(String name, long session, long holder) {
        return queues.getOrDefault(name, List.of()).stream()
                .filter(part -> part.is(session, holder))
                .findFirst()
                .orElse(null);
    }

    private void grant(LogEntry entry) {
        for (List<Part> queue : queues.values()) {
            for (Part part : queue) {
                if (part.token == 0 && isTurnOf(queue, part)) {
                    part.token = entry.index();
                    part.untilMillis = entry.timeMillis() + part.ttlMillis;
                }
            }
        }
    }

    /** Whether all handles before it hold the lock, and their modes allow this one. */
    private static boolean isTurnOf(List<Part> queue, Part part) {
        List<Part> before = queue.subList(0, queue.indexOf(part));
        if (before.stream().anyMatch(other -> other.token == 0)) {
            return false;
        }
        return switch (part.mode) {
            case LOCK_MODE_SHARED -> before.stream().allMatch(other -> other.mode == LockMode.LOCK_MODE_SHARED);
            case LOCK_MODE_PERMITS ->
                before.stream().mapToInt(other -> other.permits).sum() + part.permits <= part.capacity;
            default -> before.isEmpty();
        };
    }

    /** All holders and waiters by the names of the locks. */
    Map<String, List<String>> all() {
        Map<String, List<String>> all = new TreeMap<>();
        queues.forEach((name, queue) -> {
            if (!queue.isEmpty()) {
                all.put(name, queue.stream().map(Objects::toString).toList());
            }
        });
        return all;
    }

    /** The holders and waiters of the real table. */
    static Map<String, List<String>> all(LockTable table) {
        Map<String, List<String>> all = new TreeMap<>();
        for (NamedLock lock : table.all()) {
            List<String> parts = new ArrayList<>();
            for (Holding holding : lock.holdings()) {
                parts.add("holds by " + holding.token() + " "
                        + holding.session().id() + "/" + holding.holder() + " "
                        + lock.mode() + " " + holding.permits() + " of " + lock.capacity() + ", " + holding.count()
                        + " times until " + holding.deadlineMillis());
            }
            for (Waiter waiter : lock.waiters()) {
                parts.add("waits " + waiter.session().id() + "/" + waiter.holder() + " "
                        + waiter.claim().mode() + " " + waiter.claim().permits() + " of " + lock.capacity() + ", "
                        + waiter.count() + " times until " + waiter.deadlineMillis());
            }
            all.put(lock.name(), parts);
        }
        return all;
    }
}
