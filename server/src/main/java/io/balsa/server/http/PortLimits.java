package io.balsa.server.http;

import java.time.Duration;

/**
 * The limits of the HTTP port that do not follow from the heap; {@link PortMemory} has the others.
 *
 * @param connections open at the same time. A further one takes the place of one that has no request
 * @param requestTimeout closes a connection that has sent neither a whole request nor more of a body for this time
 * @param heartbeat how often a stream of events has a comment, so that no proxy closes it
 * @param stall closes a connection whose client reads nothing of a response for this time
 * @param capacityWait how long a request waits for memory before it is rejected
 */
record PortLimits(int connections, Duration requestTimeout, Duration heartbeat, Duration stall, Duration capacityWait) {
    static final PortLimits DEFAULT = new PortLimits(
            500, Duration.ofSeconds(30), Duration.ofSeconds(15), Duration.ofSeconds(10), Duration.ofSeconds(5));

    PortLimits withRequestTimeout(Duration timeout) {
        return new PortLimits(connections, timeout, heartbeat, stall, capacityWait);
    }

    PortLimits withConnections(int most) {
        return new PortLimits(most, requestTimeout, heartbeat, stall, capacityWait);
    }

    PortLimits withHeartbeat(Duration interval) {
        return new PortLimits(connections, requestTimeout, interval, stall, capacityWait);
    }

    PortLimits withStall(Duration timeout) {
        return new PortLimits(connections, requestTimeout, heartbeat, timeout, capacityWait);
    }

    PortLimits withCapacityWait(Duration timeout) {
        return new PortLimits(connections, requestTimeout, heartbeat, stall, timeout);
    }
}
