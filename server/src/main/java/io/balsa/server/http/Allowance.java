package io.balsa.server.http;

import io.balsa.raft.internal.port.MemoryShare;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The portion of a {@link MemoryShare} that the HTTP port may use for one purpose. The rest of the share is headroom for the client port.
 *
 * <p>Small and large reservations wait in separate queues, each in the order of arrival, and an eighth of the allowance is for small ones
 * only. So a small event never waits behind large values. Thread-safe.
 */
final class Allowance {
    /** Reservations up to this size are small. */
    static final long SMALL_BYTES = 128 << 10;

    private final MemoryShare share;
    private final String purpose;
    private final long limitBytes;
    private final long maxLargeBytes;
    // Guarded by this, like the fields of the holds.
    private final Set<Hold> smallWaiters = new LinkedHashSet<>();
    private final Set<Hold> largeWaiters = new LinkedHashSet<>();
    private long smallBytes;
    private long largeBytes;
    private int waitingForShare;

    private enum State {
        QUEUED,
        /** Counted here, and not yet charged to the share. */
        COUNTED,
        CHARGED,
        RELEASED
    }

    /** @param purpose for errors, such as {@code responses} */
    Allowance(MemoryShare share, long limitBytes, String purpose) {
        this.share = share;
        this.purpose = purpose;
        this.limitBytes = limitBytes;
        maxLargeBytes = limitBytes - limitBytes / 8;
    }

    long limitBytes() {
        return limitBytes;
    }

    /** Reserves bytes as soon as they fit. A reservation beyond the limit takes all the capacity for large ones, so it runs alone. */
    Hold reserve(long bytes) {
        Hold hold = new Hold(capped(bytes));
        synchronized (this) {
            hold.queue().add(hold);
        }
        grantWaiters();
        return hold;
    }

    /** Reserves bytes if they fit now. */
    Optional<Hold> tryReserve(long bytes) {
        Hold hold = new Hold(capped(bytes));
        synchronized (this) {
            if (!hold.queue().isEmpty() || !fits(hold) || !share.tryCharge(hold.bytes)) {
                return Optional.empty();
            }
            hold.count(1);
            hold.state = State.CHARGED;
        }
        hold.granted.complete(null);
        return Optional.of(hold);
    }

    /** Charges bytes that are held already, also beyond the limit. */
    Hold charge(long bytes) {
        Hold hold = new Hold(bytes);
        synchronized (this) {
            hold.count(1);
            hold.state = State.CHARGED;
        }
        share.charge(bytes);
        hold.granted.complete(null);
        return hold;
    }

    /** Whether a reservation waits for capacity. */
    synchronized boolean isContended() {
        return waitingForShare > 0 || !smallWaiters.isEmpty() || !largeWaiters.isEmpty();
    }

    /** The error for a request that this allowance has no capacity for. */
    ApiException exhausted() {
        return new ApiException(
                503,
                "busy",
                String.format(
                        Locale.ROOT,
                        "this node's memory for %s (%.1f MiB for HTTP, of a share of %.1f MiB) is in use; a retry can succeed,"
                                + " and a larger heap (-Xmx) raises the limit",
                        purpose,
                        limitBytes / (double) (1 << 20),
                        share.limitBytes() / (double) (1 << 20)));
    }

    private long capped(long bytes) {
        return Math.min(bytes, maxLargeBytes);
    }

    private boolean fits(Hold hold) {
        if (!hold.isSmall()) {
            return largeBytes + hold.bytes <= maxLargeBytes && smallBytes + largeBytes + hold.bytes <= limitBytes;
        }
        // While a large one waits, small ones keep to their own eighth, so that they can't starve it.
        long spare = largeWaiters.isEmpty() ? Math.max(0, maxLargeBytes - largeBytes) : 0;
        return smallBytes == 0 || smallBytes + hold.bytes <= limitBytes - maxLargeBytes + spare;
    }

    private void grantWaiters() {
        List<Hold> counted = new ArrayList<>(0);
        synchronized (this) {
            countFitting(largeWaiters, counted);
            countFitting(smallWaiters, counted);
        }
        counted.forEach(Hold::chargeShare);
    }

    private void countFitting(Set<Hold> waiters, List<Hold> counted) {
        for (Iterator<Hold> each = waiters.iterator(); each.hasNext(); ) {
            Hold first = each.next();
            if (!fits(first)) {
                return;
            }
            each.remove();
            first.count(1);
            first.state = State.COUNTED;
            waitingForShare++;
            counted.add(first);
        }
    }

    /** Bytes that are reserved, or that wait to be. */
    final class Hold {
        private final long bytes;
        private final CompletableFuture<Void> granted = new CompletableFuture<>();
        private State state = State.QUEUED;

        private Hold(long bytes) {
            this.bytes = bytes;
        }

        long bytes() {
            return bytes;
        }

        /** Whether this hold is as large as a reservation of these bytes. */
        boolean covers(long wanted) {
            return bytes >= capped(wanted);
        }

        /** Completed on any thread, so continuations must be brief. Cancelled if the hold is released first. */
        CompletableFuture<Void> granted() {
            return granted;
        }

        /** Releases the bytes, or stops waiting for them. Further calls do nothing. */
        void release() {
            State before;
            synchronized (Allowance.this) {
                before = state;
                state = State.RELEASED;
                if (before == State.QUEUED) {
                    queue().remove(this);
                } else if (before != State.RELEASED) {
                    count(-1);
                    waitingForShare -= before == State.COUNTED ? 1 : 0;
                }
            }
            if (before == State.CHARGED) {
                share.release(bytes);
            } else {
                granted.cancel(false);
            }
            grantWaiters();
        }

        private void chargeShare() {
            if (share.tryCharge(bytes)) {
                charged();
                return;
            }
            CompletableFuture<Void> free = share.chargeWhenFree(bytes);
            CompletableFuture<?> unused = free.thenRun(this::charged);
            unused = granted.whenComplete((done, cancelled) -> free.cancel(false));
        }

        private void charged() {
            boolean isWanted;
            synchronized (Allowance.this) {
                isWanted = state == State.COUNTED;
                if (isWanted) {
                    state = State.CHARGED;
                    waitingForShare--;
                }
            }
            if (isWanted) {
                granted.complete(null);
            } else {
                share.release(bytes);
            }
        }

        private boolean isSmall() {
            return bytes <= SMALL_BYTES;
        }

        private Set<Hold> queue() {
            return isSmall() ? smallWaiters : largeWaiters;
        }

        private void count(int sign) {
            if (isSmall()) {
                smallBytes += sign * bytes;
            } else {
                largeBytes += sign * bytes;
            }
        }
    }
}
