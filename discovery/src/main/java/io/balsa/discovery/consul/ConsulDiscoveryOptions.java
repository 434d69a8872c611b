package io.balsa.discovery.consul;

import io.balsa.backends.internal.consul.ConsulClients;
import io.balsa.raft.internal.client.Durations;
import java.time.Duration;

/**
 * Options of service discovery in Consul. Immutable.
 *
 * @param ttl for how long an instance stays without a heartbeat: 1 s to 24 h, whole milliseconds count. Heartbeats are sent three
 *     times as often, or more
 * @param deregisterAfter how long after that the agent forgets the instance, which is critical until then for other users of
 *     Consul: 1 minute to 24 h. The agent looks every 30 s
 * @param requestTimeout the longest time to wait for one answer; positive, at most one minute
 */
public record ConsulDiscoveryOptions(Duration ttl, Duration deregisterAfter, Duration requestTimeout) {
    private static final Duration MIN_TTL = Duration.ofSeconds(1);
    /** Consul treats shorter times as this one. */
    private static final Duration MIN_DEREGISTER_AFTER = Duration.ofMinutes(1);

    private static final Duration LONGEST = Duration.ofHours(24);

    private static final ConsulDiscoveryOptions DEFAULTS =
            new ConsulDiscoveryOptions(Duration.ofSeconds(10), MIN_DEREGISTER_AFTER, Duration.ofSeconds(10));

    /** @throws IllegalArgumentException if a time is out of its range */
    public ConsulDiscoveryOptions {
        Durations.requireBetween(MIN_TTL, LONGEST, "the ttl", ttl);
        Durations.requireBetween(
                MIN_DEREGISTER_AFTER, LONGEST, "the time after which Consul deregisters an instance", deregisterAfter);
        ConsulClients.requireTimeout(requestTimeout);
    }

    /** A TTL of 10 s, 1 minute until Consul forgets a silent instance, and 10 s for a request. */
    public static ConsulDiscoveryOptions defaults() {
        return DEFAULTS;
    }

    /** The same with another time to live. */
    public ConsulDiscoveryOptions withTtl(Duration newTtl) {
        return new ConsulDiscoveryOptions(newTtl, deregisterAfter, requestTimeout);
    }

    /** The same with another time until Consul forgets a silent instance. */
    public ConsulDiscoveryOptions withDeregisterAfter(Duration newDeregisterAfter) {
        return new ConsulDiscoveryOptions(ttl, newDeregisterAfter, requestTimeout);
    }

    /** The same with another request timeout. */
    public ConsulDiscoveryOptions withRequestTimeout(Duration newRequestTimeout) {
        return new ConsulDiscoveryOptions(ttl, deregisterAfter, newRequestTimeout);
    }
}
