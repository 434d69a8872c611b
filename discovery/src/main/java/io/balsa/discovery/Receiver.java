package io.balsa.discovery;

import io.balsa.discovery.ServiceUpdate.Listed;
import io.balsa.discovery.ServiceUpdate.Reason;
import io.balsa.raft.client.RequestException;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.client.ListenerFailures;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.port.SystemClock;
import io.balsa.statemachine.session.ServiceWatch;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Passes the updates of a {@link ServiceCopy} to one listener. Only a limited number of changes waits for a slow listener. Beyond
 * that, the newest list replaces them.
 *
 * <p>Lock order: the copy's lock first, then the receiver's.
 */
final class Receiver implements ServiceWatch {
    private static final Log LOG = Log.of(Receiver.class);

    /** The demand of a listener that takes all updates. */
    static final long UNLIMITED = Long.MAX_VALUE;

    /**
     * A listener that took longer for its last update gets a task of its own, so that no other listener waits behind
     * it.
     */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final ServiceCopy copy;
    private final UpdateListener listener;
    private final Executor threads;
    private final ThreadTimer timer;
    private final int mostWaiting;
    private final ListenerFailures failures = new ListenerFailures();
    private final ArrayDeque<ServiceUpdate> waiting = new ArrayDeque<>();
    private long demand;
    /** How many updates the next list replaces; 0 if no update was dropped. */
    private long merged;

    private boolean isRunning;
    private boolean isClosed;
    private boolean hasBegun;

    /** Whether the next list replaces an update on which the listener failed. */
    private boolean hasFailed;

    /** Whether the listener gets nothing until the timer ends its backoff. */
    private boolean isBackingOff;

    private RequestException end;
    private volatile long index;
    private volatile boolean isSlow;

    /** @param demand how many updates the listener takes for now */
    Receiver(
            ServiceCopy copy,
            UpdateListener listener,
            Executor threads,
            ThreadTimer timer,
            int mostWaiting,
            long demand) {
        this.copy = copy;
        this.listener = listener;
        this.threads = threads;
        this.timer = timer;
        this.mostWaiting = mostWaiting;
        this.demand = demand;
    }

    @Override
    public long index() {
        return index;
    }

    /**
     * Adds the next update. Called with the copy's lock, so the order is right.
     *
     * @param batch takes the task that delivers it, unless the listener is slow
     */
    synchronized void offer(ServiceUpdate update, Executor batch) {
        if (isClosed || end != null) {
            return;
        }
        if (merged > 0) {
            merged++;
        } else if (waiting.size() == mostWaiting) {
            merged = waiting.size() + 1L;
            waiting.clear();
        } else {
            waiting.add(update);
        }
        run(isSlow ? threads : batch);
    }

    /** Increases the number of updates that the listener takes. */
    synchronized void request(long more) {
        demand = demand > UNLIMITED - more ? UNLIMITED : demand + more;
        run();
    }

    /** Ends the watch after the waiting updates. */
    synchronized void end(RequestException cause) {
        if (end == null) {
            end = cause;
            isBackingOff = false;
            run();
        }
    }

    /** Ends the watch at once, without the waiting updates. */
    synchronized void fail(RequestException cause) {
        waiting.clear();
        merged = 0;
        end(cause);
    }

    private void run() {
        run(threads);
    }

    private void run(Executor executor) {
        if (!isRunning && !isClosed && !isBackingOff) {
            isRunning = true;
            executor.execute(this::deliver);
        }
    }

    private void deliver() {
        try {
            for (ServiceUpdate update = next(); update != null; update = next()) {
                long beganNanos = System.nanoTime();
                listener.onUpdate(update);
                isSlow = System.nanoTime() - beganNanos > SLOW_NANOS;
                index = update.index();
            }
        } catch (RuntimeException | Error failure) {
            if (ListenerFailures.resumes(() -> listener.resumesAfter(failure))) {
                backOff(failures.backoffNanos(
                        "the watch of " + copy.selection(), failure, SystemClock.INSTANCE.nanoTime()));
                return;
            }
            LOG.error("the watch of {} ends: its listener failed", copy.selection(), failure);
            close();
            tellEnd(NotApplied.because(
                    "the watch of " + copy.selection() + " ends: its listener failed with " + failure, failure));
        }
    }

    /** Replaces the failed update and those behind it by a list, unless the watch is ending. */
    private synchronized void backOff(long delayNanos) {
        hasFailed = true;
        isRunning = false;
        isBackingOff = end == null;
        merged = isBackingOff ? merged + waiting.size() + 1 : 0;
        waiting.clear();
        if (isBackingOff) {
            timer.schedule(delayNanos, this::resume);
        }
        run();
    }

    private synchronized void resume() {
        isBackingOff = false;
        run();
    }

    /** The next update for the listener; null if there is no update now. {@link #run} then starts a new task. */
    private ServiceUpdate next() {
        while (true) {
            RequestException cause;
            synchronized (this) {
                if (isClosed) {
                    return null;
                }
                boolean hasUpdate = merged > 0 || !waiting.isEmpty();
                if ((hasUpdate && demand == 0) || (!hasUpdate && end == null)) {
                    isRunning = false;
                    return null;
                }
                if (merged == 0 && hasUpdate) {
                    taken();
                    return waiting.remove();
                }
                cause = hasUpdate ? null : end;
            }
            if (cause != null) {
                close();
                tellEnd(cause);
                return null;
            }
            ServiceUpdate newest = copy.catchUp(this);
            if (newest != null) {
                return newest;
            }
        }
    }

    /** Creates the list for a slow listener. Called with the copy's lock, so that the next offered changes follow this list. */
    synchronized Listed caughtUp(InstanceList newest) {
        Reason reason = hasFailed ? Reason.RELISTED : hasBegun ? Reason.SLOW_RECEIVER : Reason.FIRST;
        hasFailed = false;
        Listed listed = new Listed(newest, reason, merged);
        merged = 0;
        taken();
        return listed;
    }

    private void taken() {
        hasBegun = true;
        if (demand != UNLIMITED) {
            demand--;
        }
    }

    private void tellEnd(RequestException cause) {
        try {
            listener.onEnd(cause);
        } catch (RuntimeException failure) {
            LOG.error("the listener of {} failed at the end of its watch", copy.selection(), failure);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            waiting.clear();
        }
        copy.remove(this);
    }
}
