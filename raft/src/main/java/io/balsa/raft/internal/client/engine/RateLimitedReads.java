package io.balsa.raft.internal.client.engine;

import io.balsa.raft.client.BusyException;
import io.balsa.raft.port.ClientResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The reads that wait for the rate limit of a server, in the order of their arrival. The order tells how long a read
 * must wait at least, so one that can't be admitted in time fails at once.
 *
 * <p>Each rejection starts an ordinary backoff, but whenever a backoff ends or a new read arrives, the first read is
 * sent. So the server sees as many attempts as without the queue, and commands and other clients keep their share of
 * the limit.
 *
 * <p>A queue that still overflows after a whole timeout is overloaded: no order can serve all its reads, and
 * the order of arrival serves each one late, when its caller may have given up. So every other read that it admits goes
 * first. The others then wait twice as long, but none starves. That halves the queue's capacity, so it ends one timeout
 * after the last overflow: a fixed number of callers may never let the queue run empty. Owned by the loop.
 */
final class RateLimitedReads {
    private static final long NANOS_PER_SWEPT_READ = 1_000;

    private final Map<String, Backlog> backlogs = new HashMap<>();

    private static final class Backlog {
        final Deque<ReadCall> reads = new ArrayDeque<>();
        ClientResponse.Busy rejection;
        long intervalNanos;
        final long sinceNanos;
        long sweptNanos;

        /** The overload ends at this time, one timeout after the last overflow. */
        long overloadEndNanos;

        /** Whether the last read that was admitted went first. */
        boolean wasOvertaken;

        Backlog(long nowNanos) {
            sinceNanos = nowNanos;
            sweptNanos = nowNanos;
            overloadEndNanos = nowNanos;
        }

        /** Removes the reads that were cancelled or have ended. The search takes a small share of the loop's time. */
        void sweep(long nowNanos) {
            if (nowNanos - sweptNanos >= reads.size() * NANOS_PER_SWEPT_READ) {
                sweptNanos = nowNanos;
                reads.removeIf(read -> read.hasEnded() || read.future().isDone());
            }
        }
    }

    /**
     * Queues or fails a read that a server has rejected. The caller backs off, and then calls {@link #sendFirst}.
     *
     * @return false, without any effect, unless the rejection names a rate limit
     */
    boolean addRejected(ReadCall read, String address, ClientResponse.Busy rejection) {
        if (rejection.ratePerSecond() == 0) {
            return false;
        }
        Backlog backlog = backlogs.computeIfAbsent(address, unused -> new Backlog(read.dispatcher.nanoTime()));
        backlog.rejection = rejection;
        backlog.intervalNanos = TimeUnit.SECONDS.toNanos(1) / rejection.ratePerSecond();
        if (read.wasQueued) {
            backlog.reads.addFirst(read);
        } else {
            admit(read, backlog);
        }
        return true;
    }

    /** Queues or fails a read that would overtake others. Returns false, without any effect, if none wait. */
    boolean addIfOthersWait(ReadCall read, String address) {
        Backlog backlog = backlogAt(address);
        if (backlog == null) {
            return false;
        }
        read.noteRejection(address, backlog.rejection);
        if (admit(read, backlog)) {
            // The read takes the place of the first, whose backoff is still running.
            sendFirst(address);
        }
        return true;
    }

    private static boolean admit(ReadCall read, Backlog backlog) {
        long nowNanos = read.dispatcher.nanoTime();
        long restNanos = read.restNanos(nowNanos);
        backlog.sweep(nowNanos);
        int ahead = backlog.reads.size();
        long spareNanos = restNanos - ahead * backlog.intervalNanos;
        // A burst may use its whole timeout. A queue that has lasted longer is kept a little shorter, or each read
        // would wait for nearly its whole timeout, and many in vain.
        boolean isStanding = nowNanos - backlog.sinceNanos >= read.timeoutNanos;
        if (isStanding && CallQueue.isTooLate(spareNanos, restNanos)) {
            backlog.overloadEndNanos = nowNanos + read.timeoutNanos;
        }
        boolean isOverloaded = backlog.overloadEndNanos - nowNanos > 0;
        if (isOverloaded) {
            spareNanos -= ahead * backlog.intervalNanos;
        }
        if (ahead > 0 && (spareNanos < 0 || (isStanding && CallQueue.isTooLate(spareNanos, restNanos)))) {
            String why = "the rate limit can't admit it within " + TimedCall.inWords(read.timeoutNanos) + ", behind "
                    + ahead + " other reads" + read.reasons();
            read.rejected(why, Dispatcher.because(new BusyException("the read was not served: " + why), why));
            return false;
        }
        read.wasQueued = true;
        backlog.wasOvertaken = isOverloaded && !backlog.wasOvertaken;
        if (backlog.wasOvertaken) {
            backlog.reads.addFirst(read);
        } else {
            backlog.reads.addLast(read);
        }
        return true;
    }

    void sendFirst(String address) {
        Backlog backlog = backlogAt(address);
        if (backlog != null) {
            backlog.reads.removeFirst().attemptNow(address);
        }
    }

    /** Drops the first reads that have ended, and returns the backlog; null if no read is left. */
    private Backlog backlogAt(String address) {
        Backlog backlog = backlogs.get(address);
        while (backlog != null
                && (backlog.reads.isEmpty() || backlog.reads.getFirst().hasEnded())) {
            if (backlog.reads.pollFirst() == null) {
                backlogs.remove(address);
                return null;
            }
        }
        return backlog;
    }
}
