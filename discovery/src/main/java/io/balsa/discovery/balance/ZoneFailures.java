package io.balsa.discovery.balance;

import io.balsa.statemachine.session.ServiceInstance;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the consecutive failed attempts per zone of a service, so that a retry does not leave a zone that partly works
 * for one that is down. Thread-safe.
 */
final class ZoneFailures {
    /** Zones that reach this count are equally bad, so one that has recovered is tried again once the others fail. */
    private static final int MAX_COUNT = 6;

    /** The zone that a retry would leave gets most attempts, so it has runs of failures even while it partly works. */
    private static final int WEIGHT_OF_OTHERS = 3;

    private final Map<String, Integer> counts = new ConcurrentHashMap<>();

    void succeeded(ServiceInstance instance) {
        if (!counts.isEmpty()) {
            counts.remove(instance.zone());
        }
    }

    /** Counts a failed attempt, and returns the request for its retry, which shuns the zones that look worse. */
    CallRequest failed(ServiceInstance instance, CallRequest request) {
        int own = counts.merge(instance.zone(), 1, (count, one) -> Math.min(count + one, MAX_COUNT));
        CallRequest retry = request.afterFailureOf(instance);
        for (Map.Entry<String, Integer> zone : counts.entrySet()) {
            if (Math.min(WEIGHT_OF_OTHERS * zone.getValue(), MAX_COUNT) > own) {
                retry = retry.afterFailureIn(zone.getKey());
            }
        }
        return retry;
    }
}
