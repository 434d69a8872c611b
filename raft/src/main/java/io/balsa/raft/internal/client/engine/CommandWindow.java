package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.CallTracing;
import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Numbers the commands of a session, limits those in flight, queues the others, and keeps all of them {@linkplain CommandOrder in order}.
 *
 * <p>One limit counts from the oldest command without a response to the newest: the cluster stores all results in between, since a client
 * acknowledges them only up to a number. The other one counts bytes. Renewals have their own queue, and share with releases a reserve beyond both
 * limits. Owned by the loop.
 */
public final class CommandWindow {
    /** A command up to this size gets its turn at a busy leader quickly. */
    public static final int SMALL_BYTES = 16 << 10;
    /**
     * The limits of the commands in flight.
     *
     * @param commands the limit of commands with a small result
     * @param largeResults the limit of other commands: the results of a session are also limited in bytes
     * @param upkeep the limit of releases and renewals, which includes the others
     */
    public record Limits(int commands, int largeResults, int upkeep, long bytes) {
        private static final int MAX_LARGE_RESULTS = 512;
        private static final long MAX_BYTES = 8L << 20;

        /** For keep-alives and the end of the session, which ignore the limits. */
        private static final int RESERVED_RESULTS = 64;

        /** For commands without a session, whose results are not stored. */
        public static final Limits WITHOUT_SESSION = new Limits(4_096, MAX_LARGE_RESULTS, 8_192, MAX_BYTES);

        /** For a session of which the cluster stores so many results. */
        public static Limits of(int maxResults) {
            return new Limits(maxResults / 2, MAX_LARGE_RESULTS, maxResults - RESERVED_RESULTS, MAX_BYTES);
        }
    }

    /** What the state machine does for the commands. */
    public enum Guarantee {
        /** Nothing, so a command is sent again only if it was certainly not applied. */
        NONE,
        /** It recognizes duplicates. */
        ONCE,
        /** It also checks their order. */
        IN_ORDER
    }

    private final Dispatcher dispatcher;
    private final Limits limits;
    private final Guarantee guarantee;
    private final long timeoutNanos;
    private final BooleanSupplier isOver;
    private final CallQueue<Entrant> overtaking;
    private final CallQueue<Entrant> ordered;
    private final CommandOrder order;
    private final Predicate<Entrant> fits = this::fits;

    /** From the oldest command in flight on. */
    private final Deque<Slot> slots = new ArrayDeque<>();

    private long last;
    private long lastKeepAlive;
    private long bytes;
    private boolean isStarting;

    /** A number, and its command until that has left. */
    static final class Slot {
        final long sequence;
        private WindowCall call;

        private Slot(long sequence) {
            this.sequence = sequence;
        }

        boolean isFree() {
            return call == null;
        }
    }

    /**
     * @param timeout for how long a command may be without progress
     * @param isOver whether the session has ended; stays true
     */
    public CommandWindow(
            Dispatcher dispatcher, Limits limits, Guarantee guarantee, Duration timeout, BooleanSupplier isOver) {
        this.dispatcher = dispatcher;
        this.limits = limits;
        this.guarantee = guarantee;
        this.timeoutNanos = Durations.toNanos(timeout);
        this.isOver = isOver;
        this.overtaking = new CallQueue<>(dispatcher, timeout);
        this.ordered = new CallQueue<>(dispatcher, timeout);
        this.order = new CommandOrder(dispatcher, guarantee == Guarantee.IN_ORDER, ordered);
    }

    /** Starts a command at once, or after those that are queued. */
    public void add(Entrant command) {
        boolean overtakes = command.rank() == Entrant.Rank.RENEWAL
                || (command.rank() == Entrant.Rank.UNBLOCKING && order.isBlocked());
        CallQueue<Entrant> queue = overtakes ? overtaking : ordered;
        if (queue.isEmpty() && fits(command)) {
            start(command, !overtakes);
        } else {
            queue.add(command);
        }
        // Also if it is queued: the head of the queue may have timed out since the last response.
        startWaiting();
    }

    private void start(Entrant command, boolean isOrdered) {
        if (!command.enters()) {
            return;
        }
        Slot slot = new Slot(++last);
        WindowCall call = new WindowCall(dispatcher, this, order, command, slot);
        slot.call = call;
        slots.add(slot);
        bytes += command.bytes();
        if (isOrdered) {
            order.add(call);
        }
        CallTracing tracing = dispatcher.tracing();
        if (tracing != CallTracing.NONE) {
            command.caller().execute(() -> call.traceIfWanted(tracing));
        }
        if (dispatcher.accept(call) && !isOrdered) {
            call.start();
        }
    }

    /** Numbers and sends the commands whose turn it is. A command that ends meanwhile does not start this again, or the stack would grow. */
    void startWaiting() {
        if (isStarting) {
            return;
        }
        isStarting = true;
        try {
            while (step()) {
                // Each step may have made way for another.
            }
        } finally {
            isStarting = false;
        }
    }

    private boolean step() {
        if (order.sendNext()) {
            return true;
        }
        if ((overtaking.isEmpty() && ordered.isEmpty()) || isOver.getAsBoolean()) {
            return false;
        }
        Entrant renewal = overtaking.poll(fits);
        Entrant command = renewal != null ? renewal : ordered.poll(fits);
        if (command != null) {
            start(command, renewal == null);
        }
        return command != null;
    }

    /** A number for a keep-alive, whose result is not needed. In a full window it is that of the last one, since a duplicate renews a session too. */
    public long numberOfKeepAlive() {
        if (lastKeepAlive <= acknowledged() || span() < limits.upkeep()) {
            lastKeepAlive = ++last;
        }
        return lastKeepAlive;
    }

    /** A number for the command that ends the session. */
    public long numberOfClose() {
        return ++last;
    }

    /**
     * Frees a number: the result is known, or the command is not sent again.
     *
     * @param isAnswered whether the cluster has applied or rejected the command
     */
    void leave(Slot slot, boolean isAnswered) {
        WindowCall call = slot.call;
        slot.call = null;
        bytes -= call.bytes();
        while (!slots.isEmpty() && slots.peek().call == null) {
            slots.remove();
        }
        if (call.isOrdered) {
            order.remove(call, isAnswered);
        }
        if (isAnswered && !overtaking.isEmpty()) {
            overtaking.progressed(dispatcher.nanoTime());
        }
    }

    /** The highest number whose result, and all earlier ones, the client has or no longer needs. */
    public long acknowledged() {
        return slots.isEmpty() ? last : slots.peek().sequence - 1;
    }

    /**
     * Fails all commands, since the session has ended.
     *
     * @param reason for the messages of those in flight
     */
    public void end(String reason) {
        List<WindowCall> calls = calls().toList();
        calls.forEach(Call::forbidAttempts);
        overtaking.clear(Entrant::evicted);
        ordered.clear(Entrant::evicted);
        calls.forEach(call -> call.abandon(reason));
    }

    /** Fails the commands whose leadership has ended, unless their member has them and will respond. */
    void failLapsed() {
        List<WindowCall> lapsed = calls().filter(call -> call.entrant.hasLapsed() && !call.isInFlight())
                .toList();
        lapsed.forEach(Call::forbidAttempts);
        lapsed.forEach(WindowCall::lapse);
    }

    private Stream<WindowCall> calls() {
        return slots.stream().map(slot -> slot.call).filter(Objects::nonNull);
    }

    boolean hasSession() {
        return guarantee != Guarantee.NONE;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    private long span() {
        return last - acknowledged();
    }

    /** Whether the limits allow a command to start now. */
    boolean fits(Entrant command) {
        if (WindowCall.isUpkeep(command)) {
            return span() < limits.upkeep();
        }
        return slots.isEmpty()
                || (span() < (command.hasSmallResult() ? limits.commands() : limits.largeResults())
                        && bytes + command.bytes() <= limits.bytes());
    }
}
