package io.balsa.statemachine.client.engine;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Numbers the commands of a session and limits how many are under way. This is the only limit that they meet on the client.
 *
 * <p>There are two limits. One counts the numbers from the oldest command without an answer to the newest command: the
 * cluster stores the results of all commands in between, since the client acknowledges results only up to a number. The
 * other one counts the bytes of the values. Upkeep commands ({@link Operation#isUpkeep}) have room of their own beyond both,
 * so that a busy session stays alive.
 */
public final class CommandWindow {
    private static final Logger LOG = LoggerFactory.getLogger(CommandWindow.class);
    private static final int COMMANDS = 512;
    /** With the other commands less than the 1024 results that the cluster stores for one session. */
    private static final int UPKEEP_COMMANDS = 448;
    /** Half of the bytes that the client of the session accepts, so that this limit is always met first. */
    private static final long VALUE_BYTES = 32L << 20;

    private static final int ENDED = -1;

    /** Returned instead of a number if the window is full. */
    public static final long FULL = 0;

    /**
     * @param turn the place in the order of calls
     * @param isWanted whether the action still needs a number
     */
    private record Waiter(long turn, int bytes, BooleanSupplier isWanted, LongConsumer action) {}

    private final int commandLimit;
    private final int upkeepLimit;
    private final long byteLimit;
    private final ReentrantLock lock = new ReentrantLock();
    /**
     * The bytes of the values of the commands under way, or {@link #ENDED}. The place of a command is its number modulo the length, which
     * is larger than any window.
     */
    private final int[] sizes;

    /** The number of the oldest command under way, or of the next one if there is none. */
    private long oldest = 1;

    private final Queue<Waiter> upkeepWaiters = new ArrayDeque<>();
    private final Queue<Waiter> waiters = new ArrayDeque<>();
    /** Commands with a value. They may have to wait for bytes, which the small ones in {@link #waiters} don't need. */
    private final Queue<Waiter> valueWaiters = new ArrayDeque<>();

    private long lastTurn;
    /** Whether a thread is starting waiting commands. */
    private boolean isStartingWaiters;

    private long bytes;
    private long last;

    CommandWindow() {
        this(COMMANDS, UPKEEP_COMMANDS, VALUE_BYTES);
    }

    /** @param upkeepRoom the number of additional upkeep commands */
    public CommandWindow(int commandLimit, int upkeepRoom, long byteLimit) {
        this.commandLimit = commandLimit;
        this.upkeepLimit = commandLimit + upkeepRoom;
        this.byteLimit = byteLimit;
        // A command that enters anyway makes the window larger than its limit.
        this.sizes = new int[Integer.highestOneBit(upkeepLimit) * 4];
        Arrays.fill(sizes, ENDED);
    }

    /**
     * Takes the next number, or returns {@link #FULL}.
     *
     * @param size the bytes of the value of the command
     */
    public long tryEnter(boolean isUpkeep, int size) {
        lock.lock();
        try {
            return mayEnter(isUpkeep, size) ? next(size) : FULL;
        } finally {
            lock.unlock();
        }
    }

    /** Takes the next number even if the window is full, for the one command that ends a session. */
    long enterAnyway() {
        lock.lock();
        try {
            return next(0);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs an action with the next number as soon as there is room, in the order of calls. Only a command without a value passes
     * those that wait for bytes. The action runs at once on the calling
     * thread, or later on the thread that makes room.
     *
     * @param size the bytes of the value of the command
     * @param isWanted called once, when there is room. If it returns true the action runs, otherwise it gets no number. Must
     *     be short and must not call this class
     */
    public void enterWhenFree(boolean isUpkeep, int size, BooleanSupplier isWanted, LongConsumer action) {
        long sequence;
        lock.lock();
        try {
            if (!mayEnter(isUpkeep, size)) {
                lastTurn++;
                waitersOf(isUpkeep, size).add(new Waiter(lastTurn, size, isWanted, action));
                return;
            }
            if (!isWanted.getAsBoolean()) {
                return;
            }
            sequence = next(size);
        } finally {
            lock.unlock();
        }
        action.accept(sequence);
    }

    /** Ends a command: its result is known, or it is not sent again. */
    public void leave(long sequence) {
        lock.lock();
        try {
            remove(sequence);
            if (isStartingWaiters) {
                // The action of a waiter may leave at once. The loop below continues then, instead of a nested one.
                return;
            }
            isStartingWaiters = true;
        } finally {
            lock.unlock();
        }
        while (startNextWaiter()) {}
    }

    /** Starts the next waiting command. Returns false if the window is full or no command waits. */
    private boolean startNextWaiter() {
        Waiter next;
        long number;
        lock.lock();
        try {
            next = pollWanted(true);
            if (next == null) {
                next = pollWanted(false);
            }
            isStartingWaiters = next != null;
            if (next == null) {
                return false;
            }
            number = next(next.bytes());
        } finally {
            lock.unlock();
        }
        try {
            next.action().accept(number);
        } catch (RuntimeException | Error defect) {
            // The failure must reach neither the next waiters nor the command that made room.
            LOG.error("command {} of a session could not be sent", number, defect);
        }
        return true;
    }

    private Waiter pollWanted(boolean isUpkeep) {
        while (true) {
            Queue<Waiter> queue = isUpkeep ? upkeepWaiters : nextWaiters();
            if (queue.isEmpty() || !hasRoom(isUpkeep, queue.peek().bytes())) {
                return null;
            }
            Waiter next = queue.remove();
            if (next.isWanted().getAsBoolean()) {
                return next;
            }
        }
    }

    /** The queue whose first command came earlier, or the small commands while the others wait for bytes. */
    private Queue<Waiter> nextWaiters() {
        if (waiters.isEmpty() || valueWaiters.isEmpty()) {
            return waiters.isEmpty() ? valueWaiters : waiters;
        }
        boolean isValueFirst = valueWaiters.peek().turn() < waiters.peek().turn();
        return isValueFirst && hasRoom(false, valueWaiters.peek().bytes()) ? valueWaiters : waiters;
    }

    private Queue<Waiter> waitersOf(boolean isUpkeep, int size) {
        return isUpkeep ? upkeepWaiters : size == 0 ? waiters : valueWaiters;
    }

    /** The highest number whose result, and all earlier ones, the client has. */
    public long acknowledged() {
        lock.lock();
        try {
            return oldest - 1;
        } finally {
            lock.unlock();
        }
    }

    /** The failure of a command that found no room, with the limit that it met. */
    public RequestException refusal(String what, boolean isUpkeep, int size) {
        lock.lock();
        try {
            boolean isOfBytes = !isUpkeep
                    && size > 0
                    && (bytes + size > byteLimit || (hasNumber(false) && !valueWaiters.isEmpty()));
            String limit = isOfBytes
                    ? "their values may have " + (byteLimit >> 20) + " MiB together"
                    : "there may be " + (isUpkeep ? upkeepLimit : commandLimit)
                            + ", counted from the oldest one without an answer";
            return new NotAppliedException(what + " was not sent: too many commands of the session are under way: "
                    + limit + "; wait for answers, or use another session");
        } finally {
            lock.unlock();
        }
    }

    /**
     * New commands wait behind those that wait already. Otherwise small values would take all the room that a large one needs.
     * A command without a value takes no bytes, so it passes a value that lacks only them.
     */
    private boolean mayEnter(boolean isUpkeep, int size) {
        if (!hasRoom(isUpkeep, size)) {
            return false;
        }
        if (isUpkeep) {
            return upkeepWaiters.isEmpty();
        }
        return waiters.isEmpty()
                && (valueWaiters.isEmpty()
                        || (size == 0 && !hasRoom(false, valueWaiters.peek().bytes())));
    }

    private boolean hasRoom(boolean isUpkeep, int size) {
        return oldest > last || (hasNumber(isUpkeep) && (isUpkeep || size == 0 || bytes + size <= byteLimit));
    }

    /** Whether the number of commands is below its limit. */
    private boolean hasNumber(boolean isUpkeep) {
        return last - oldest + 1 < (isUpkeep ? upkeepLimit : commandLimit);
    }

    private long next(int size) {
        last++;
        int place = placeOf(last);
        if (sizes[place] != ENDED) {
            throw new IllegalStateException("command " + last + " meets command " + oldest + ", which is under way");
        }
        sizes[place] = size;
        bytes += size;
        return last;
    }

    private void remove(long sequence) {
        int place = placeOf(sequence);
        if (sequence < oldest || sizes[place] == ENDED) {
            return;
        }
        bytes -= sizes[place];
        sizes[place] = ENDED;
        while (oldest <= last && sizes[placeOf(oldest)] == ENDED) {
            oldest++;
        }
    }

    private int placeOf(long sequence) {
        return (int) (sequence & (sizes.length - 1));
    }
}
