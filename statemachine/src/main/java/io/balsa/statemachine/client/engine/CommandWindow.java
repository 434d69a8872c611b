package io.balsa.statemachine.client.engine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Numbers the commands of a session, limits those in flight, and queues the others in order.
 *
 * <p>One limit counts from the oldest command without a response to the newest: the cluster stores all results in between, since a client
 * acknowledges them only up to a number. The other one counts bytes. {@linkplain Operation#isUpkeep Upkeep} has its own queue and a reserve beyond
 * both limits, so that releases and renewals never wait behind bulk work. Owned by the loop.
 */
final class CommandWindow<T extends CommandWindow.Entrant> {
    /**
     * @param commands the limit of commands with a small result
     * @param largeResults the limit of other commands: the results of a session are also limited in bytes
     * @param upkeep the limit of upkeep, which includes the others
     */
    record Limits(int commands, int largeResults, int upkeep, long bytes) {
        private static final int MAX_LARGE_RESULTS = 512;
        private static final long MAX_BYTES = 8L << 20;
        /** For keep-alives and the end of the session, which ignore the limits. */
        private static final int RESERVED_RESULTS = 64;

        /** For commands without a session, whose results are not stored. */
        static final Limits WITHOUT_SESSION = new Limits(4_096, MAX_LARGE_RESULTS, 8_192, MAX_BYTES);

        /** @param maxResults how many results the cluster stores for the session */
        static Limits of(int maxResults) {
            return new Limits(maxResults / 2, MAX_LARGE_RESULTS, maxResults - RESERVED_RESULTS, MAX_BYTES);
        }
    }

    /** A command that needs a number. */
    abstract static class Entrant extends CallQueue.Entry {
        abstract boolean isUpkeep();

        abstract boolean hasSmallResult();

        abstract int bytes();

        /** Called when it is its turn. If it is still wanted, it takes a {@linkplain CommandWindow#enter number}. */
        abstract void start();

        /** Called when it was removed from the queue because the session is over. */
        abstract void evicted();

        /** Called while it has a number when the session is over. */
        abstract void cutOff();
    }

    /** A number and the command that has it. */
    static final class Slot {
        final long sequence;
        /** Null when it has left. */
        private Entrant command;

        private Slot(long sequence, Entrant command) {
            this.sequence = sequence;
            this.command = command;
        }
    }

    private final Limits limits;
    private final BooleanSupplier isOver;
    private final CallQueue<T> upkeep;
    private final CallQueue<T> others;
    /** From the oldest command in flight on. */
    private final Deque<Slot> slots = new ArrayDeque<>();

    private long last;
    private long lastKeepAlive;
    private long bytes;

    /** @param isOver whether the session has ended; stays true */
    CommandWindow(Limits limits, BooleanSupplier isOver, Supplier<CallQueue<T>> queues) {
        this.limits = limits;
        this.isOver = isOver;
        this.upkeep = queues.get();
        this.others = queues.get();
    }

    /** Starts a command at once, or after those that are queued. */
    void add(T command) {
        CallQueue<T> queue = command.isUpkeep() ? upkeep : others;
        if (queue.isEmpty() && fits(command)) {
            command.start();
        } else {
            queue.add(command);
            // The head of the queue may have timed out since the last response.
            startQueued();
        }
    }

    /** Gives the next number to a command that was started. */
    Slot enter(T command) {
        Slot slot = new Slot(++last, command);
        slots.add(slot);
        bytes += command.bytes();
        return slot;
    }

    /** A number for a keep-alive, whose result is not needed. In a full window it is that of the last one, since a duplicate renews a session too. */
    long numberOfKeepAlive() {
        if (lastKeepAlive <= acknowledged() || span() < limits.upkeep()) {
            lastKeepAlive = ++last;
        }
        return lastKeepAlive;
    }

    /** A number for the command that ends the session. */
    long numberOfClose() {
        return ++last;
    }

    /**
     * Frees a number: the result is known, or the command is not sent again.
     *
     * @param hasResponse whether the cluster has applied the command
     */
    void leave(Slot slot, boolean hasResponse) {
        Entrant command = slot.command;
        slot.command = null;
        bytes -= command.bytes();
        while (!slots.isEmpty() && slots.peek().command == null) {
            slots.remove();
        }
        if (hasResponse) {
            upkeep.progressed();
            if (!command.isUpkeep()) {
                others.progressed();
            }
        }
        startQueued();
    }

    /** The highest number whose result, and all earlier ones, the client has or no longer needs. */
    long acknowledged() {
        return slots.isEmpty() ? last : slots.peek().sequence - 1;
    }

    /** Notifies all commands that the session has ended. */
    void end() {
        upkeep.drain(command -> true, Entrant::evicted);
        others.drain(command -> true, Entrant::evicted);
        for (Slot slot : List.copyOf(slots)) {
            if (slot.command != null) {
                slot.command.cutOff();
            }
        }
    }

    private void startQueued() {
        if ((!upkeep.isEmpty() || !others.isEmpty()) && !isOver.getAsBoolean()) {
            upkeep.drain(this::fits, Entrant::start);
            others.drain(this::fits, Entrant::start);
        }
    }

    private long span() {
        return last - acknowledged();
    }

    private boolean fits(T command) {
        if (command.isUpkeep()) {
            return span() < limits.upkeep();
        }
        return slots.isEmpty()
                || (span() < (command.hasSmallResult() ? limits.commands() : limits.largeResults())
                        && bytes + command.bytes() <= limits.bytes());
    }
}
