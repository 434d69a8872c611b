package io.balsa.discovery.balance;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.session.ServiceInstance;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The attempts of one call of a {@link ServiceClient}. Decides after each failure whether another attempt follows. Attempts run
 * one after the other.
 */
final class Attempts {
    /** No further attempt. */
    static final long OVER = -1;

    /** Describes an attempt in the stack trace of the last failure. */
    private static final class FailedAttempt extends Exception {
        private static final long serialVersionUID = 1L;

        FailedAttempt(String message, Throwable cause) {
            super(message, cause, false, false);
        }
    }

    private final String service;
    private final ZoneFailures zones;
    private final RetryConfig retry;
    private final BiPredicate<ServiceInstance, Throwable> retried;
    private final Predicate<Throwable> ejecting;
    private final CircuitBreaker breaker;
    private final long begun;
    private final List<FailedAttempt> earlier = new ArrayList<>();
    private CallRequest request;

    /** @throws NotAppliedException if the circuit breaker lets no call through */
    Attempts(
            LoadBalancer balancer,
            CallRequest request,
            RetryConfig retry,
            BiPredicate<ServiceInstance, Throwable> retried,
            Predicate<Throwable> ejecting,
            CircuitBreaker breaker) {
        this.service = balancer.service();
        this.zones = balancer.zoneFailures;
        this.request = request;
        this.retry = retry;
        this.retried = retried;
        this.ejecting = ejecting;
        this.breaker = breaker;
        if (!breaker.tryAcquirePermission()) {
            throw new NotAppliedException(
                    "service '" + service + "' was not called, since too many calls to it failed: the circuit"
                            + " breaker '" + breaker.getName() + "' is " + breaker.getState()
                            + ". It lets calls through again by itself; the earlier failures tell why they failed");
        }
        begun = breaker.getCurrentTimestamp();
    }

    /** The request for the next attempt, which avoids the failed instances. */
    CallRequest request() {
        return request;
    }

    void succeeded(Call chosen) {
        chosen.close();
        zones.succeeded(chosen.instance());
        breaker.onSuccess(breaker.getCurrentTimestamp() - begun, breaker.getTimestampUnit());
    }

    /**
     * Ends an attempt.
     *
     * @param chosen null if no instance could be chosen
     * @return the pause before the next attempt, in nanoseconds; or {@link #OVER}
     */
    long failed(Call chosen, Throwable wrapped) {
        Throwable failure = CallFailures.unwrap(wrapped);
        // Errors come from this process, not from the instance.
        boolean isAbandoned = failure instanceof Error || CallFailures.isInterruption(failure);
        boolean isOfInstance = false;
        if (chosen != null) {
            // Closes the call even if the application's rule throws an exception.
            try (chosen) {
                isOfInstance = !isAbandoned && ejecting.test(failure);
                if (isOfInstance) {
                    chosen.failed();
                } else if (isAbandoned) {
                    chosen.abandoned();
                }
            }
            request =
                    isOfInstance ? zones.failed(chosen.instance(), request) : request.afterFailureOf(chosen.instance());
        }
        // If no list of instances came in time, do not wait again.
        boolean isTried =
                chosen == null ? failure instanceof NoInstanceException : retried.test(chosen.instance(), failure);
        int failures = earlier.size() + 1;
        if (!isAbandoned && failures < retry.maxAttempts() && isTried) {
            earlier.add(new FailedAttempt(describe(chosen, failure), failure));
            return retry.delayNanos(failures, ThreadLocalRandom.current().nextDouble());
        }
        long lasted = breaker.getCurrentTimestamp() - begun;
        if (isOfInstance) {
            breaker.onError(lasted, breaker.getTimestampUnit(), failure);
        } else if (isAbandoned || chosen == null) {
            breaker.releasePermission();
        } else {
            breaker.onSuccess(lasted, breaker.getTimestampUnit());
        }
        if (isOfInstance || !earlier.isEmpty()) {
            tell(wrapped);
            wrapped.addSuppressed(new FailedAttempt(describe(chosen, failure), null));
        }
        return OVER;
    }

    /** After {@link #failed}: the caller does not wait for the next attempt. */
    void abandoned(Throwable failure) {
        breaker.releasePermission();
        tell(failure);
    }

    private void tell(Throwable failure) {
        earlier.forEach(failure::addSuppressed);
    }

    private String describe(Call chosen, Throwable failure) {
        String attempt =
                "attempt " + (earlier.size() + 1) + " of " + retry.maxAttempts() + ", service '" + service + "', ";
        if (chosen == null) {
            return attempt + "no instance";
        }
        ServiceInstance instance = chosen.instance();
        return attempt + "instance '" + instance.id() + "' at " + instance.address() + ":" + instance.port()
                + CallFailures.addressOf(failure)
                        .filter(address -> !address.belongsTo(instance))
                        .map(address -> ", which may have received the request, since the failure names " + address)
                        .orElse("");
    }
}
