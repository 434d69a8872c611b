package io.balsa.raft.internal.health;

import io.balsa.raft.port.Health;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The calls of a member's state and other application code that have not returned. The watchdog ages them, so a call reads no clock, and a pause of
 * the process does not count. Thread-safe.
 */
public final class Activities {
    /** The oldest first. There is at most one per thread and part. */
    private final List<Call> calls = new ArrayList<>();

    private final ValidatorProbe probe = new ValidatorProbe();
    private Runnable onBegin = () -> {};
    private long nowNanos;
    private long validatingNanos;
    private volatile Optional<Health.Finding> failure = Optional.empty();

    /** A call in progress. */
    public final class Call {
        final Part part;
        /** Whether the member's commands wait for it. */
        final boolean blocksCommands;

        final Supplier<String> threadName;
        private final Thread caller = Thread.currentThread();
        private final long beganNanos = nowNanos;

        private Call(Part part, boolean blocksCommands, Supplier<String> threadName) {
            this.threadName = threadName;
            this.part = part;
            this.blocksCommands = blocksCommands;
        }

        long nanos() {
            synchronized (Activities.this) {
                return nowNanos - beganNanos;
            }
        }

        /** Call it once, in a {@code finally} block. */
        public void end() {
            synchronized (Activities.this) {
                calls.remove(this);
            }
        }
    }

    /** Notes a call that the current thread begins, and whether the member's commands wait for it. */
    public Call begin(Part part, boolean blocksCommands) {
        return begin(part, blocksCommands, Thread.currentThread()::getName);
    }

    /** Notes a call that runs on another thread. */
    public synchronized Call begin(Part part, boolean blocksCommands, Supplier<String> threadName) {
        Call call = new Call(part, blocksCommands, threadName);
        calls.add(call);
        onBegin.run();
        return call;
    }

    /** Sets the listener that is called whenever a call begins. It must not block. */
    public synchronized void onBegin(Runnable listener) {
        onBegin = listener;
    }

    /** Runs an action as a call. */
    public void run(Part part, boolean blocksCommands, Runnable action) {
        Call call = begin(part, blocksCommands);
        try {
            action.run();
        } finally {
            call.end();
        }
    }

    /** Whether the current thread is inside a call of the state or the validator. */
    public boolean isInState() {
        return oldest(call -> call.part != Part.LISTENER && call.caller.equals(Thread.currentThread()))
                .isPresent();
    }

    /** Reports a call that has thrown, for as long as that matters; empty withdraws it. */
    public void reportFailure(Optional<Health.Finding> finding) {
        failure = finding;
    }

    Optional<Health.Finding> failure() {
        return failure;
    }

    public ValidatorProbe probe() {
        return probe;
    }

    /** Ages all calls, and returns whether there are any. */
    public synchronized boolean pass(long nanos) {
        nowNanos += nanos;
        validatingNanos = nanosIn(Part.VALIDATOR) > 0 ? validatingNanos + nanos : 0;
        return !calls.isEmpty();
    }

    /** For how long the validator was busy whenever time {@linkplain #pass passed}, in one call or in many. */
    synchronized long validatingNanos() {
        return validatingNanos;
    }

    /** The calls that have lasted this long, the latest first: a read may be the reason why the batch around it takes long. */
    synchronized List<Call> lasting(long nanos) {
        List<Call> lasting = new ArrayList<>();
        for (int i = calls.size() - 1; i >= 0; i--) {
            if (calls.get(i).nanos() >= nanos) {
                lasting.add(calls.get(i));
            }
        }
        return lasting;
    }

    /** The oldest call that occupies the state's thread. */
    Optional<Call> ofState() {
        return oldest(call -> call.blocksCommands && call.part != Part.VALIDATOR);
    }

    /** For how long the oldest call of a part has run; 0 without one. */
    public long nanosIn(Part part) {
        return oldest(call -> call.part == part).map(Call::nanos).orElse(0L);
    }

    private synchronized Optional<Call> oldest(Predicate<Call> condition) {
        for (Call call : calls) {
            if (condition.test(call)) {
                return Optional.of(call);
            }
        }
        return Optional.empty();
    }
}
