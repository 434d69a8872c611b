package io.balsa.raft.internal.client;

import io.balsa.raft.internal.core.Invariant;

/**
 * Tasks, ordered by the time at which they are due. Adding and removing a task takes a few steps, no matter how many tasks
 * there are. This suits timeouts, which are set for every request and nearly always cancelled.
 *
 * <p>Time is counted in ticks, and ticks are written in base 64. A task is stored at the level of the highest digit in which
 * its tick differs from the current tick. When the clock reaches that digit, the task moves to a lower level, or is due. Not
 * thread-safe.
 */
final class TimerWheel {
    /** The result of {@link #nextTick} for an empty wheel. */
    static final long NEVER = Long.MAX_VALUE;

    private static final int DIGIT_BITS = 6;
    private static final int SLOTS = 1 << DIGIT_BITS;
    /** Enough levels for every possible tick. */
    private static final int LEVELS = (Long.SIZE + DIGIT_BITS - 1) / DIGIT_BITS;

    private static final int MAX_SEARCHED = 8;

    private final Node[] firsts = new Node[LEVELS * SLOTS];
    private final Node[] lasts = new Node[LEVELS * SLOTS];
    /** For each level, one bit for each slot that holds tasks. All of these slots are in the future. */
    private final long[] occupied = new long[LEVELS];

    private long tick;

    /** A task, and its position in the wheel. */
    static final class Node {
        private static final int NOWHERE = -1;

        final Runnable task;
        private final long tick;
        private int place = NOWHERE;
        private Node previous;
        private Node next;
        private boolean takenBack;

        /** @param tick the tick at which the task is due */
        Node(long tick, Runnable task) {
            this.tick = tick;
            this.task = task;
        }

        /** Whether the task was {@linkplain #remove removed}. This may happen when it is already due. */
        boolean isTakenBack() {
            return takenBack;
        }
    }

    /** Adds a task that is due after the current tick. */
    void add(Node node) {
        // A task in the past would be stored in a slot that the clock has already passed. It would wait until the clock
        // reaches that slot again. Moving it to the next tick would hide that the caller measures time differently.
        Invariant.check(node.tick > tick, "a task of tick %d comes after the present tick %d", node.tick, tick);
        long differing = node.tick ^ tick;
        int level = differing == 0 ? 0 : (Long.SIZE - 1 - Long.numberOfLeadingZeros(differing)) / DIGIT_BITS;
        int slot = (int) (node.tick >>> (level * DIGIT_BITS)) & (SLOTS - 1);
        int place = level * SLOTS + slot;
        node.place = place;
        node.previous = lasts[place];
        if (node.previous == null) {
            firsts[place] = node;
        } else {
            node.previous.next = node;
        }
        lasts[place] = node;
        occupied[level] |= 1L << slot;
    }

    /** Removes a task. If it is already due, only marks it, so that the caller does not run it. */
    void remove(Node node) {
        node.takenBack = true;
        if (node.place == Node.NOWHERE) {
            return;
        }
        if (node.next == null) {
            lasts[node.place] = node.previous;
        } else {
            node.next.previous = node.previous;
        }
        if (node.previous == null) {
            firsts[node.place] = node.next;
        } else {
            node.previous.next = node.next;
        }
        if (firsts[node.place] == null) {
            occupied[node.place / SLOTS] &= ~(1L << node.place % SLOTS);
        }
        forget(node);
    }

    private static void forget(Node node) {
        node.place = Node.NOWHERE;
        node.previous = null;
        node.next = null;
    }

    /** The first tick at which a task may be due or move to a lower level; {@link #NEVER} for an empty wheel. */
    long nextTick() {
        for (int level = 0; level < LEVELS; level++) {
            if (occupied[level] != 0) {
                int shift = level * DIGIT_BITS;
                long slot = Long.numberOfTrailingZeros(occupied[level]);
                // The higher digits are those of the current tick. The lower digits begin again at 0.
                int above = shift + DIGIT_BITS;
                long higher = above >= Long.SIZE ? 0 : tick >>> above << above;
                return higher | slot << shift;
            }
        }
        return NEVER;
    }

    /**
     * A tick before which no task is due. It is exact if the next slot has few tasks, so the timer of an idle client
     * does not wake only to move them to a lower level.
     */
    long nextDueTick() {
        long next = nextTick();
        if (next == NEVER) {
            return NEVER;
        }
        long due = NEVER;
        Node node = firsts[placeOf(next)];
        for (int seen = 0; node != null && seen < MAX_SEARCHED; seen++, node = node.next) {
            due = Math.min(due, node.tick);
        }
        return node == null ? due : next;
    }

    /**
     * Advances the clock.
     *
     * @param newTick the new current tick; not before the last one
     * @return the first due task, linked to the others in the order of their ticks. Tasks of the same tick are in the order
     *     in which they were added. Null if no task is due
     */
    Node advance(long newTick) {
        Node firstDue = null;
        Node lastDue = null;
        for (long next = nextTick(); next <= newTick; next = nextTick()) {
            tick = next;
            Node node = takeSlotOf(next);
            while (node != null) {
                Node following = node.next;
                forget(node);
                if (node.tick > tick) {
                    add(node);
                } else if (lastDue == null) {
                    firstDue = node;
                    lastDue = node;
                } else {
                    lastDue.next = node;
                    lastDue = node;
                }
                node = following;
            }
        }
        tick = newTick;
        return firstDue;
    }

    /** The place of the next slot, which is in the lowest level that holds any tasks. */
    private int placeOf(long next) {
        int level = 0;
        while (occupied[level] == 0) {
            level++;
        }
        return level * SLOTS + ((int) (next >>> (level * DIGIT_BITS)) & (SLOTS - 1));
    }

    /** Removes the tasks of the next slot, and returns the first of them. */
    private Node takeSlotOf(long next) {
        int place = placeOf(next);
        occupied[place / SLOTS] &= ~(1L << place % SLOTS);
        Node first = firsts[place];
        firsts[place] = null;
        lasts[place] = null;
        return first;
    }

    /** The due task after this one. */
    static Node afterwards(Node due) {
        Node following = due.next;
        due.next = null;
        return following;
    }
}
