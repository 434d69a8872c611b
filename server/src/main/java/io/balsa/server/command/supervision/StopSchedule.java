package io.balsa.server.command.supervision;

import io.balsa.lock.LockLease;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * When a job whose lease is not being renewed gets its signals, so that it has exited before the lease expires.
 *
 * @param termLead how long before the expiry it gets SIGTERM
 * @param killLead how long before the expiry it gets SIGKILL
 */
public record StopSchedule(Duration termLead, Duration killLead) {
    private static final Duration MAX_KILL_LEAD = Duration.ofMillis(250);
    private static final Duration MAX_CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * Renewal begins after a third of the TTL, and SIGTERM comes in the last third. That leaves a third for a failover.
     */
    public static StopSchedule of(Duration ttl, Duration grace) {
        Duration killLead = Collections.min(List.of(MAX_KILL_LEAD, ttl.dividedBy(10)));
        Duration maxGrace = ttl.dividedBy(3).minus(killLead);
        return new StopSchedule(Collections.min(List.of(grace, maxGrace)).plus(killLead), killLead);
    }

    /**
     * How long to wait before the lease is checked again. The wait is short while a renewal is due, so that the guard
     * soon learns of it, and never long, since it does not count the time for which the machine is suspended.
     *
     * @return negative if SIGTERM is due
     */
    public Duration checkInterval(Duration ttl, Duration remaining) {
        Duration untilRenewal = remaining.minus(ttl.minus(ttl.dividedBy(3)));
        Duration interval = Collections.max(List.of(untilRenewal, killLead.dividedBy(2)));
        return Collections.min(List.of(interval, MAX_CHECK_INTERVAL, remaining.minus(termLead)));
    }

    /** The time until SIGKILL, unless the lease is renewed; negative if it is overdue. */
    public Duration untilKill(LockLease lease) {
        return lease.remaining().minus(killLead);
    }
}
