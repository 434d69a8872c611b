package io.balsa.discovery.balance;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.statemachine.session.ServiceInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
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

    private final LoadBalancer balancer;
    private final ZoneFailures zones;
    private final RetryConfig retry;
    private final BiPredicate<ServiceInstance, Throwable> retried;
    private final Predicate<Throwable> ejecting;
    private final CallBreaker breaker;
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
            CallBreaker breaker) {
        this.balancer = balancer;
        this.zones = balancer.zoneFailures;
        this.request = request;
        this.retry = retry;
        this.retried = retried;
        this.ejecting = ejecting;
        this.breaker = breaker;
        begun = breaker.begin();
    }

    /** Chooses the instance for the next attempt. A retry avoids the failed instances. */
    Call choose() {
        return earlier.isEmpty() ? breaker.chooseFirst(request) : balancer.choose(request);
    }

    void succeeded(Call chosen) {
        chosen.close();
        zones.succeeded(chosen.instance());
        breaker.succeeded(begun, chosen);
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
                isOfInstance = !isAbandoned && applies(() -> ejecting.test(failure));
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
        boolean isTried = chosen == null
                ? failure instanceof NoInstanceException
                : applies(() -> retried.test(chosen.instance(), failure));
        int failures = earlier.size() + 1;
        if (!isAbandoned && failures < retry.maxAttempts() && isTried) {
            earlier.add(new FailedAttempt(describe(chosen, failure), failure));
            return retry.delayNanos(failures, ThreadLocalRandom.current().nextDouble());
        }
        if (isOfInstance) {
            breaker.failed(begun, failure);
        } else if (isAbandoned || chosen == null) {
            breaker.released();
        } else {
            breaker.succeeded(begun, chosen);
        }
        if (isOfInstance || !earlier.isEmpty()) {
            tell(wrapped);
            wrapped.addSuppressed(new FailedAttempt(describe(chosen, failure), null));
        }
        return OVER;
    }

    /**
     * Asks a rule of the application. If it throws, the call ends with that exception, and must not keep its
     * permission.
     */
    private boolean applies(BooleanSupplier rule) {
        try {
            return rule.getAsBoolean();
        } catch (RuntimeException | Error defect) {
            breaker.released();
            throw defect;
        }
    }

    /** After {@link #failed}: the caller does not wait for the next attempt. */
    void abandoned(Throwable failure) {
        breaker.released();
        tell(failure);
    }

    private void tell(Throwable failure) {
        earlier.forEach(failure::addSuppressed);
    }

    private String describe(Call chosen, Throwable failure) {
        String attempt = "attempt " + (earlier.size() + 1) + " of " + retry.maxAttempts() + ", service '"
                + balancer.service() + "', ";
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
