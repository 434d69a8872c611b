package io.balsa.raft.internal.network.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The requests of one link that wait for a response, and their timeouts. All share one timer, which looks at every request that
 * is left when it fires. Nearly all requests are answered long before their timeout, so a timer for each would cost more. Used by one
 * event loop.
 */
final class PendingRequests {
    /** The timer fires at most this often, and so ends several requests at once. */
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final LinkLoop loop;
    private final LongSupplier clock;
    private final Consumer<PendingRequest> onTimeout;
    /** This is no primitive map, since a client does not depend on Agrona. */
    private final Map<Long, PendingRequest> requests = new HashMap<>();
    /** Cancels the timer; null while none runs. */
    private Runnable timer;

    private long timerNanos;
    private int upkeepCount;

    /**
     * @param clock the time that counts for timeouts, in nanoseconds; it may be slower than that of the loop
     * @param onTimeout is called with each request that was removed since its time is over
     */
    PendingRequests(LinkLoop loop, LongSupplier clock, Consumer<PendingRequest> onTimeout) {
        this.clock = clock;
        this.loop = loop;
        this.onTimeout = onTimeout;
    }

    void add(PendingRequest request) {
        long endNanos = request.startTimeout(clock.getAsLong());
        requests.put(request.id(), request);
        upkeepCount += request.isUpkeep() ? 1 : 0;
        if (timer == null || endNanos - timerNanos < 0) {
            setTimer(endNanos);
        }
    }

    /** Returns null for a request that is not here, such as one that has timed out. */
    PendingRequest find(long id) {
        return requests.get(id);
    }

    /** Like {@link #find}. */
    PendingRequest remove(long id) {
        PendingRequest request = requests.remove(id);
        upkeepCount -= request != null && request.isUpkeep() ? 1 : 0;
        return request;
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    /** Whether any request was not given up. */
    boolean isAnyAwaited() {
        for (PendingRequest request : requests.values()) {
            if (!request.isGivenUp()) {
                return true;
            }
        }
        return false;
    }

    /** The upkeep that a spare connection should carry too. A flood usually has none, and is not searched then. */
    List<PendingRequest> toCopy() {
        return upkeepCount == 0 ? List.of() : inOrder(PendingRequest::mayBeCopied);
    }

    /** Some of the requests, in the order in which they were submitted. */
    List<PendingRequest> inOrder(Predicate<PendingRequest> isWanted) {
        List<PendingRequest> wanted = new ArrayList<>();
        for (PendingRequest request : requests.values()) {
            if (isWanted.test(request)) {
                wanted.add(request);
            }
        }
        wanted.sort(Comparator.comparingLong(PendingRequest::id));
        return wanted;
    }

    void restartTimeout(PendingRequest request) {
        request.startTimeout(clock.getAsLong());
    }

    private void setTimer(long endNanos) {
        cancelTimer();
        timerNanos = endNanos;
        timer = loop.schedule(endNanos - clock.getAsLong(), this::endOverdue);
    }

    void cancelTimer() {
        if (timer != null) {
            timer.run();
            timer = null;
        }
    }

    private void endOverdue() {
        timer = null;
        long now = clock.getAsLong();
        List<PendingRequest> overdue = new ArrayList<>();
        long next = Long.MAX_VALUE;
        for (PendingRequest request : requests.values()) {
            long remaining = request.remainingNanos(now);
            if (remaining <= 0) {
                overdue.add(request);
            } else {
                next = Math.min(next, remaining);
            }
        }
        if (next != Long.MAX_VALUE) {
            setTimer(now + Math.max(next, MIN_PAUSE_NANOS));
        }
        for (PendingRequest request : overdue) {
            var unused = remove(request.id());
        }
        overdue.forEach(onTimeout);
    }
}
