package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.client.Durations;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Calls that wait for their turn, in order. Their timeout measures progress: it restarts whenever a call ahead of them gets a response. So a long
 * queue never fails while it moves, and a stuck one fails as soon as a single call would. Owned by the loop.
 */
public final class CallQueue<T extends CallQueue.Entry> {
    /** A call with less than this part of its timeout left is not sent: its outcome would probably be unknown. */
    private static final int MIN_REST_DIVISOR = 10;

    /** A call that can wait in a queue. */
    public abstract static class Entry {
        /** The start of its timeout, by the {@linkplain Dispatcher#nanoTime clock of the client}. */
        protected long sinceNanos;

        /** False if it has a deadline of its own, or none. */
        protected boolean hasTimeout() {
            return true;
        }

        /** Called when it was removed from the queue because its time is over. */
        protected abstract void timedOut();
    }

    private final Dispatcher dispatcher;
    private final long timeoutNanos;
    private final Deque<T> entries = new ArrayDeque<>();
    private long progressNanos;
    private boolean hasTimer;

    public CallQueue(Dispatcher dispatcher, Duration timeout) {
        this.dispatcher = dispatcher;
        this.timeoutNanos = Durations.toNanos(timeout);
        this.progressNanos = dispatcher.nanoTime() - timeoutNanos;
    }

    /** The failure of a call whose time ended in a queue. */
    public static RequestException stuck(String what) {
        return new NotAppliedException(what + " was not sent: it was queued behind too many other calls of the session,"
                + " which the cluster has not completed in time; it is safe to try again");
    }

    /** Whether a call that has waited has too little time left to be sent. */
    public static boolean isTooLate(long restNanos, long timeoutNanos) {
        return restNanos < timeoutNanos / MIN_REST_DIVISOR;
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public void add(T entry) {
        entries.add(entry);
        if (!hasTimer && entry.hasTimeout()) {
            expireAfter(restNanos(entry, dispatcher.nanoTime()));
        }
    }

    /** Reports that a call ahead of these made progress at this time. */
    public void progressed(long nanos) {
        if (nanos - progressNanos > 0) {
            progressNanos = nanos;
        }
    }

    long progressNanos() {
        return progressNanos;
    }

    /** Removes the first call that has time left, if it fits; otherwise returns null. */
    public T poll(Predicate<T> fits) {
        while (!entries.isEmpty() && fits.test(entries.peek())) {
            T next = entries.remove();
            if (!isTooLate(restNanos(next, dispatcher.nanoTime()), timeoutNanos) || !next.hasTimeout()) {
                return next;
            }
            next.timedOut();
        }
        return null;
    }

    /** Removes all calls. */
    public void clear(Consumer<T> removed) {
        hasTimer = false;
        for (T entry = entries.poll(); entry != null; entry = entries.poll()) {
            removed.accept(entry);
        }
    }

    /** Moves the start of the timeout to the last progress, and returns what is left of it. */
    private long restNanos(T entry, long nowNanos) {
        if (progressNanos - entry.sinceNanos > 0) {
            entry.sinceNanos = progressNanos;
        }
        return timeoutNanos - (nowNanos - entry.sinceNanos);
    }

    private void expireAfter(long delayNanos) {
        hasTimer = true;
        dispatcher.loop().schedule(delayNanos, this::expire);
    }

    private void expire() {
        hasTimer = false;
        long nowNanos = dispatcher.nanoTime();
        List<T> expired = new ArrayList<>();
        for (Iterator<T> each = entries.iterator(); each.hasNext() && !hasTimer; ) {
            T entry = each.next();
            if (!entry.hasTimeout()) {
                continue;
            }
            long restNanos = restNanos(entry, nowNanos);
            if (restNanos > 0) {
                expireAfter(restNanos);
            } else {
                each.remove();
                expired.add(entry);
            }
        }
        expired.forEach(Entry::timedOut);
    }
}
