package io.balsa.raft.internal.node.gate;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * The shared side of the {@link StateMachineGate}: threads that read the state machine beside each other. The gate's holder excludes them before it
 * calls the state machine, and never blocks for that.
 *
 * <p>It is a phase-fair lock. Readers that arrive during an exclusion wait for its end, so they can't starve commands.
 * The next exclusion gives them time to wake and enter ({@link ReaderTicket}), so commands can't starve them.
 *
 * <p>A reader registers and then reads the phase; the holder writes the phase and then looks for readers. So at least one sees the other.
 */
public final class SharedReaders {
    public static final int NO_SLOT = -1;

    /** Each slot has its own cache line, so that readers on different CPUs don't slow each other down. */
    private static final int LONGS_PER_SLOT = 16;

    private static final int MIN_SLOTS = 32;
    private static final long FREE = 0;

    /** @param names of each slot's latest thread, for health findings only */
    @SuppressWarnings("ArrayRecordComponent")
    private record Slots(AtomicLongArray threadIds, String[] names) {}

    private final int slotCount;
    private final Runnable onDrained;
    private final Queue<ReaderTicket> tickets = new ConcurrentLinkedQueue<>();

    /** The threads of the tickets. Each read looks for its own, which must not take a pass over thousands of them. */
    private final Set<Thread> ticketHolders = ConcurrentHashMap.newKeySet();

    /** Null before the first reader, since a host may have thousands of groups. */
    private volatile Slots slots;

    /** Odd while new readers must wait. Written by the gate's holder. */
    private volatile long phase;

    private volatile boolean isDraining;
    private volatile boolean isClosed;

    /** Whether the applier has yet to act on a signal. Each reader would otherwise pass over all tickets meanwhile. */
    private volatile boolean isSignalled;

    /** Need not be volatile: a thread finds itself here only after its own write. */
    private Thread excluder;

    public SharedReaders(Runnable onDrained) {
        this(Math.max(MIN_SLOTS, 2 * Integer.highestOneBit(Runtime.getRuntime().availableProcessors())), onDrained);
    }

    /**
     * @param slotCount a power of two
     * @param onDrained called by the last reader for which {@link #excludeOrDrain} waits, and perhaps by others
     */
    SharedReaders(int slotCount, Runnable onDrained) {
        this.slotCount = slotCount;
        this.onDrained = onDrained;
    }

    /** Returns the slot to {@link #leave}, or {@link #NO_SLOT} if the reader must {@link #enqueue}. */
    public int tryEnter() {
        Slots all = slots == null ? createSlots() : slots;
        Thread thread = Thread.currentThread();
        long id = thread.threadId();
        for (int probe = 0; probe < slotCount && !excludes(phase); probe++) {
            int slot = (int) (id + probe) & (slotCount - 1);
            if (all.threadIds.compareAndSet(offsetOf(slot), FREE, id)) {
                if (excludes(phase)) {
                    leave(slot);
                    return NO_SLOT;
                }
                if (!thread.getName().equals(all.names[slot])) {
                    all.names[slot] = thread.getName();
                }
                return slot;
            }
        }
        return NO_SLOT;
    }

    public void leave(int slot) {
        slots.threadIds.set(offsetOf(slot), FREE);
        signalIfDrained();
    }

    /** Follows a failed {@link #tryEnter}. The reader then claims its ticket, and must leave in any case. */
    public void enqueue(ReaderTicket ticket) {
        ticketHolders.add(ticket.thread);
        tickets.add(ticket);
        long current = phase;
        if (excludes(current)) {
            ticket.block(current);
            signalIfDrained();
        }
    }

    public void leave(ReaderTicket ticket) {
        tickets.remove(ticket);
        ticketHolders.remove(ticket.thread);
        signalIfDrained();
    }

    /** For the gate's holder: excludes readers if none is inside, and the applier is not next. */
    public boolean tryExclude() {
        if (isDraining) {
            return false;
        }
        stopNewReaders();
        if (!tryShutOut(0)) {
            admit();
            return false;
        }
        excluder = Thread.currentThread();
        return true;
    }

    /**
     * For the applier, in the gate: stops new readers. Returns false if it must wait for some. It then calls again
     * after the signal, or soon if a reader {@link #isWaking}.
     *
     * @param waitedNanos the time since the first of these calls
     */
    public boolean excludeOrDrain(long waitedNanos) {
        isSignalled = false;
        isDraining = true;
        stopNewReaders();
        if (!tryShutOut(waitedNanos)) {
            return false;
        }
        isDraining = false;
        excluder = Thread.currentThread();
        return true;
    }

    private void stopNewReaders() {
        long current = phase;
        phase = current | 1;
    }

    /** Passes over the tickets whose time is up. That comes last, so that they can enter while others are awaited. */
    private boolean tryShutOut(long waitedNanos) {
        // A reader that wins the race for its ticket may have left already, without a signal. So this checks again.
        while (!isHeldUp(waitedNanos)) {
            if (find(ticket -> !ticket.tryPassOver(phase)) == null) {
                return true;
            }
        }
        return false;
    }

    private boolean isHeldUp(long waitedNanos) {
        return occupiedSlot() != NO_SLOT || find(ticket -> ticket.holdsUp(phase, waitedNanos)) != null;
    }

    /** Ends an exclusion. */
    public void admit() {
        excluder = null;
        long ended = phase;
        phase = ended + 1;
        unparkAll();
    }

    /** From any thread. Readers must check {@link #isClosed} while they wait, and once they are inside. */
    public void close() {
        isClosed = true;
        unparkAll();
    }

    public boolean isClosed() {
        return isClosed;
    }

    public boolean isDraining() {
        return isDraining;
    }

    public boolean wasEverEntered() {
        return slots != null;
    }

    long phase() {
        return phase;
    }

    /** Whether no reader is inside. */
    public boolean isEmpty() {
        return !isHeldUp(Long.MAX_VALUE);
    }

    /** Whether a reader is admitted, but its thread has not run yet. Nothing signals the end of its grace period. */
    public boolean isWaking() {
        return find(ticket -> ticket.isWaking(phase)) != null;
    }

    public boolean isExcludedByCurrentThread() {
        return excluder == Thread.currentThread();
    }

    public boolean includesCurrentThread() {
        Thread thread = Thread.currentThread();
        Slots all = slots;
        for (int slot = 0; all != null && slot < slotCount; slot++) {
            if (all.threadIds.get(offsetOf(slot)) == thread.threadId()) {
                return true;
            }
        }
        return ticketHolders.contains(thread);
    }

    /** The name of a thread that is inside. */
    public String threadName() {
        int slot = occupiedSlot();
        ReaderTicket ticket = find(ReaderTicket::isClaimed);
        String name = slot != NO_SLOT ? slots.names[slot] : ticket == null ? null : ticket.thread.getName();
        return name == null || name.isEmpty() ? "that calls readShared" : name;
    }

    private int occupiedSlot() {
        Slots all = slots;
        for (int slot = 0; all != null && slot < slotCount; slot++) {
            if (all.threadIds.get(offsetOf(slot)) != FREE) {
                return slot;
            }
        }
        return NO_SLOT;
    }

    private ReaderTicket find(Predicate<ReaderTicket> condition) {
        if (!tickets.isEmpty()) {
            for (ReaderTicket ticket : tickets) {
                if (condition.test(ticket)) {
                    return ticket;
                }
            }
        }
        return null;
    }

    private void signalIfDrained() {
        if (isDraining && !isSignalled && !isHeldUp(0)) {
            isSignalled = true;
            onDrained.run();
        }
    }

    private void unparkAll() {
        if (!tickets.isEmpty()) {
            tickets.forEach(ticket -> LockSupport.unpark(ticket.thread));
        }
    }

    private synchronized Slots createSlots() {
        if (slots == null) {
            slots = new Slots(new AtomicLongArray(offsetOf(slotCount)), new String[slotCount]);
        }
        return slots;
    }

    /** The first line stays empty, since every access reads the array's length from it. */
    private static int offsetOf(int slot) {
        return (slot + 1) * LONGS_PER_SLOT;
    }

    private static boolean excludes(long phase) {
        return (phase & 1) == 1;
    }
}
