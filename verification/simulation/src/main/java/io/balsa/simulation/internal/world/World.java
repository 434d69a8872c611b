package io.balsa.simulation.internal.world;

import io.balsa.simulation.Violation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * The thread, the clock and the random numbers of a run. Every action is an event, and the next event is always the one
 * with the smallest time. So the same seed gives the same run.
 */
public final class World {
    /** A pending event. */
    public static final class Event {
        private final long order;
        private Runnable action;

        private Event(long order, Runnable action) {
            this.order = order;
            this.action = action;
        }

        long order() {
            return order;
        }

        /** Cancels the event. */
        public void cancel() {
            action = null;
        }
    }

    /** If there are more events than this at one moment, the code runs in circles and time does not pass. */
    private static final long MAX_EVENTS_PER_MOMENT = 100_000;

    private final long seed;
    private final Trace trace;
    private final EventHeap heap = new EventHeap();
    private String place = "";
    private long nowNanos;
    private long lastOrder;
    private long eventsOfMoment;
    private long executed;
    private int depth;
    private Violation violation;

    public World(long seed, Trace trace) {
        this.seed = seed;
        this.trace = trace;
    }

    public long nowNanos() {
        return nowNanos;
    }

    public Trace trace() {
        return trace;
    }

    /** Whether servers pass on commands in runs. One seed in three does, since both ways occur in production. */
    public boolean hasRuns() {
        return Math.floorMod(seed, 3) == 2;
    }

    /** The number of events that have happened. */
    public long executed() {
        return executed;
    }

    /** The source of random numbers for one component. It is independent of the numbers that other components draw. */
    public SplittableRandom random(String component) {
        long mixed = seed;
        for (byte b : (place + component).getBytes(StandardCharsets.UTF_8)) {
            mixed = (mixed ^ b) * 0x9E3779B97F4A7C15L;
            mixed ^= mixed >>> 32;
        }
        return new SplittableRandom(mixed);
    }

    /** Gives the components that are created from here on other random numbers than those of the same names before. */
    public void enter(String newPlace) {
        place = newPlace;
    }

    /** Drops all pending events, so that nothing that has run so far runs again. */
    public void clear() {
        while (!heap.isEmpty()) {
            heap.removeFirst();
        }
    }

    public Event after(long delayNanos, Runnable action) {
        return at(nowNanos + Math.max(0, delayNanos), action);
    }

    public Event at(long atNanos, Runnable action) {
        Event event = new Event(++lastOrder, action);
        heap.add(Math.max(atNanos, nowNanos), event);
        return event;
    }

    /** Runs all events up to a time, which is then the present one. */
    public void runUntil(long untilNanos) {
        run(untilNanos, () -> false);
        nowNanos = Math.max(nowNanos, untilNanos);
    }

    /** Runs events until a condition holds. If that takes longer than the bound, {@code liveness} is broken. */
    public void demand(Duration bound, BooleanSupplier condition, String otherwise) {
        run(nowNanos + bound.toNanos(), condition);
        if (!condition.getAsBoolean()) {
            throw fail("liveness", otherwise + " within " + bound.toSeconds() + " s");
        }
    }

    /** Runs events up to a time, or until a condition holds. */
    public void run(long untilNanos, BooleanSupplier done) {
        while (!done.getAsBoolean()) {
            if (heap.isEmpty() || heap.firstNanos() > untilNanos) {
                return;
            }
            long atNanos = heap.firstNanos();
            Runnable action = heap.removeFirst().action;
            if (action == null) {
                continue;
            }
            if (atNanos > nowNanos) {
                nowNanos = atNanos;
                eventsOfMoment = 0;
            } else if (++eventsOfMoment > MAX_EVENTS_PER_MOMENT) {
                throw fail("halt", "time does not pass: the same events repeat without end");
            }
            executed++;
            action.run();
            if (violation != null) {
                throw new InvariantBroken(violation, null);
            }
        }
    }

    /**
     * Blocks the caller, a simulated thread, for a time in which all others continue. Threads that block while others
     * are blocked continue in the reverse order.
     *
     * @param gone whether the caller's process has ended in the meantime
     */
    public void block(long nanos, BooleanSupplier gone) {
        long untilNanos = nowNanos + nanos;
        depth++;
        try {
            run(untilNanos, gone);
        } finally {
            depth--;
        }
        if (gone.getAsBoolean()) {
            throw new PowerLoss();
        }
        nowNanos = Math.max(nowNanos, untilNanos);
    }

    /** The number of simulated threads that are blocked on the stack. */
    public int depth() {
        return depth;
    }

    /** Ends the run. Code that catches everything may hide the exception, but the run still ends. */
    public InvariantBroken fail(String invariant, String detail) {
        return fail(invariant, detail, null);
    }

    public InvariantBroken fail(String invariant, String detail, Throwable cause) {
        if (violation == null) {
            violation = new Violation(invariant, detail, nowNanos);
            if (trace.isReadable()) {
                trace.line(nowNanos, "!!", invariant + ": " + detail);
            }
        }
        return new InvariantBroken(violation, cause);
    }

    public Optional<Violation> violation() {
        return Optional.ofNullable(violation);
    }
}
