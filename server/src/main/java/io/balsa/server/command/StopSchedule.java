package io.balsa.server.command;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * When a job whose lease is not being renewed gets its signals, so that it has exited before the lease expires.
 *
 * @param termLead how long before the expiry it gets SIGTERM
 * @param killLead how long before the expiry it gets SIGKILL
 */
record StopSchedule(Duration termLead, Duration killLead) {
    private static final Duration MAX_KILL_LEAD = Duration.ofMillis(250);

    /**
     * Renewal begins after a third of the TTL, and SIGTERM comes in the last third. That leaves a third for a failover.
     */
    static StopSchedule of(Duration ttl, Duration grace) {
        Duration killLead = Collections.min(List.of(MAX_KILL_LEAD, ttl.dividedBy(10)));
        Duration maxGrace = ttl.dividedBy(3).minus(killLead);
        return new StopSchedule(Collections.min(List.of(grace, maxGrace)).plus(killLead), killLead);
    }
}
