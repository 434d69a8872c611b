package io.balsa.cap.internal.availability;

import io.balsa.cap.availability.RateLimitOptions;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The limits of a node: of each client, and of all together. Thread-safe.
 *
 * <p>It remembers the last {@link #MAX_CLIENTS} clients at most. One that was forgotten begins anew.
 */
public final class RequestLimits {
    /** More clients are not told apart at a time. */
    public static final int MAX_CLIENTS = 20_000;

    private final RateLimitOptions options;
    private final LongSupplier nanoTime;
    private final Optional<RateLimiter> total;
    /** The clients that came lately. When it is full, it takes the place of {@link #earlier}. */
    private volatile Map<String, RateLimiter> recent = new ConcurrentHashMap<>();

    private volatile Map<String, RateLimiter> earlier = Map.of();

    /** @param nanoTime nanoseconds of a clock that never goes back */
    public RequestLimits(RateLimitOptions options, LongSupplier nanoTime) {
        this.options = options;
        this.nanoTime = nanoTime;
        total = options.total().map(limit -> RateLimiter.of(options.strategy(), limit, nanoTime.getAsLong()));
    }

    /** Asks for one request of a client. A client that is over its own limit takes nothing from the others. */
    public Admission admit(String client) {
        long now = nanoTime.getAsLong();
        Admission own = options.perClient().isEmpty()
                ? Admission.NOW
                : limiterOf(client, now).admit(now);
        if (!own.isAdmitted() || total.isEmpty()) {
            return own;
        }
        Admission ofAll = total.get().admit(now);
        return ofAll.isAdmitted() && ofAll.waitNanos() < own.waitNanos() ? own : ofAll;
    }

    private RateLimiter limiterOf(String client, long now) {
        RateLimiter known = recent.get(client);
        return known != null ? known : remember(client, now);
    }

    private synchronized RateLimiter remember(String client, long now) {
        if (recent.size() >= MAX_CLIENTS / 2) {
            earlier = recent;
            recent = new ConcurrentHashMap<>();
        }
        return recent.computeIfAbsent(client, unused -> {
            RateLimiter known = earlier.get(client);
            return known != null
                    ? known
                    : RateLimiter.of(options.strategy(), options.perClient().orElseThrow(), now);
        });
    }

    int clients() {
        return recent.size() + earlier.size();
    }
}
