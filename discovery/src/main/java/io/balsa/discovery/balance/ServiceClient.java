package io.balsa.discovery.balance;

import io.balsa.backends.internal.base.OptionalLibrary;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.ApplicationThreads;
import io.balsa.raft.internal.client.ThreadTimer;
import io.balsa.raft.internal.client.Timer;
import io.balsa.statemachine.session.ServiceInstance;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Calls a service, and tries another instance when one fails. Needs Resilience4j on the class path:
 * {@code resilience4j-circuitbreaker}.
 *
 * <pre>{@code
 * ServiceClient orders = ServiceClient.over(balancer);
 * String answer = orders.call(instance -> post(instance, order));
 * }</pre>
 *
 * <p><b>Which failures are tried again.</b> By default, only failures after which no instance can have received the request, such
 * as a refused connection ({@link CallFailures#isNotSent}). A failure that names a host or port which the instance has not registered is
 * not retried, since it may come from a redirect or a second request. Some clients name none, such as the JDK's and Jetty: with them, a call that
 * must not be carried out twice sends one request, and follows no redirect. A failure of Jakarta REST is retried only if it names the instance.
 * For idempotent calls, such as reads, use {@code orders.retryingOn(CallFailures::isOfInstance)}, which also tries again after
 * timeouts and broken connections.
 *
 * <p><b>Which failures count against the instance</b>, so that it is ejected after several in a row:
 * {@link CallFailures#isOfInstance}, or the rule given to {@link #ejectingOn}. An answer such as "status 503" is not an
 * exception: throw one that the rules recognize.
 *
 * <p><b>Circuit breaker.</b> If half of the last 100 calls (at least 20) failed in all their attempts, the breaker
 * opens. Calls then go only to instances that have not failed twice in a row. If there is none, they fail at once with
 * {@link NotAppliedException}, except for a round of trial calls every 10 s. The first success closes the breaker. A
 * slow call is no failure.
 *
 * <p>The last failure is thrown unchanged. Its suppressed exceptions describe the attempts and their instances. Immutable and
 * thread-safe. Clients that were derived from each other share the circuit breaker.
 */
public final class ServiceClient {
    /** The timer of all clients. Its thread ends when it is idle. */
    private static final Timer TIMER = new ThreadTimer("balsa-service-client");

    private final LoadBalancer balancer;
    private final RetryConfig retry;
    private final BiPredicate<ServiceInstance, Throwable> retried;
    private final Predicate<Throwable> ejecting;
    private final CallBreaker breaker;
    private final Timer timer;

    private ServiceClient(
            LoadBalancer balancer,
            RetryConfig retry,
            BiPredicate<ServiceInstance, Throwable> retried,
            Predicate<Throwable> ejecting,
            CallBreaker breaker,
            Timer timer) {
        this.balancer = balancer;
        this.retry = Objects.requireNonNull(retry, "retry");
        this.retried = retried;
        this.ejecting = Objects.requireNonNull(ejecting, "ejecting");
        this.breaker = breaker;
        this.timer = timer;
    }

    /** A client with {@link RetryConfig#defaults()}. The balancer stays open when the client is no longer used. */
    public static ServiceClient over(LoadBalancer balancer) {
        return over(balancer, TIMER);
    }

    static ServiceClient over(LoadBalancer balancer, Timer timer) {
        return OptionalLibrary.RESILIENCE4J.use(() -> new ServiceClient(
                balancer,
                RetryConfig.defaults(),
                CallFailures::isNotSentTo,
                CallFailures::isOfInstance,
                new OutageBreaker(balancer, timer),
                timer));
    }

    /** The same with another number of attempts and other waits. */
    public ServiceClient withRetry(RetryConfig newRetry) {
        return new ServiceClient(balancer, newRetry, retried, ejecting, breaker, timer);
    }

    /**
     * The same client with another rule for failures that lead to another attempt. It alone decides, whatever address a failure names.
     *
     * @param failures gets the exception without wrappers such as {@link ExecutionException}
     */
    public ServiceClient retryingOn(Predicate<Throwable> failures) {
        Objects.requireNonNull(failures, "failures");
        return new ServiceClient(
                balancer, retry, (instance, failure) -> failures.test(failure), ejecting, breaker, timer);
    }

    /**
     * The same client with another rule for failures that count against the instance and for the circuit breaker.
     *
     * @param failures gets the cause, not the {@code CompletionException} around it
     */
    public ServiceClient ejectingOn(Predicate<Throwable> failures) {
        return new ServiceClient(balancer, retry, retried, failures, breaker, timer);
    }

    /**
     * The same client with the application's circuit breaker, for example one with metrics. It gets one result for each
     * call. Its settings alone decide which calls are rejected, even while an instance is healthy.
     */
    public ServiceClient withCircuitBreaker(CircuitBreaker newBreaker) {
        return new ServiceClient(
                balancer, retry, retried, ejecting, new ApplicationBreaker(balancer, newBreaker), timer);
    }

    /** Like {@link #call(CallRequest, InstanceCall)}, without a key. */
    public <T, E extends Exception> T call(InstanceCall<T, E> call) throws E {
        return call(CallRequest.any(), call);
    }

    /**
     * Calls an instance on this thread, and further instances after failures.
     *
     * @return the first answer
     * @throws E the failure of the last attempt
     * @throws NoInstanceException if the service had no instance in any attempt
     * @throws NotAppliedException if the circuit breaker is open; nothing was sent
     */
    public <T, E extends Exception> T call(CallRequest request, InstanceCall<T, E> call) throws E {
        Attempts attempts = begin(request);
        while (true) {
            Call chosen = null;
            try {
                chosen = attempts.choose();
                T answer = call.to(chosen.instance());
                attempts.succeeded(chosen);
                return answer;
            } catch (Throwable failure) {
                long pauseNanos = attempts.failed(chosen, failure);
                if (pauseNanos == Attempts.OVER) {
                    throw failure;
                }
                if (!pause(pauseNanos)) {
                    attempts.abandoned(failure);
                    throw failure;
                }
            }
        }
    }

    /** Returns false if the thread was interrupted meanwhile. */
    private boolean pause(long nanos) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        Runnable cancel = timer.schedule(nanos, () -> over.complete(null));
        try {
            over.get();
            return true;
        } catch (InterruptedException e) {
            cancel.run();
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private Attempts begin(CallRequest request) {
        return new Attempts(balancer, request, retry, retried, ejecting, breaker);
    }

    /** Like {@link #callAsync(CallRequest, Function)}, without a key. */
    public <T> CompletableFuture<T> callAsync(Function<ServiceInstance, ? extends CompletionStage<T>> call) {
        return callAsync(CallRequest.any(), call);
    }

    /**
     * Like {@link #call(CallRequest, InstanceCall)}, for calls that do not block. Further attempts begin on threads of Balsa. When the
     * returned future is cancelled, no further attempt begins.
     */
    public <T> CompletableFuture<T> callAsync(
            CallRequest request, Function<ServiceInstance, ? extends CompletionStage<T>> call) {
        Attempts attempts;
        try {
            attempts = begin(request);
        } catch (NotAppliedException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(attempts, call, result);
        return result;
    }

    // The returned future receives every failure.
    @SuppressWarnings("FutureReturnValueIgnored")
    private <T> void attempt(
            Attempts attempts,
            Function<ServiceInstance, ? extends CompletionStage<T>> call,
            CompletableFuture<T> result) {
        balancer.ready().whenComplete((ready, unknown) -> {
            Call chosen = null;
            CompletionStage<T> answer;
            try {
                // Without a list of instances, this fails at once with the reason.
                if (unknown != null) {
                    throw unknown;
                }
                chosen = attempts.choose();
                answer = Objects.requireNonNull(call.apply(chosen.instance()), "the call returned null, not a future");
            } catch (Throwable failure) {
                failed(attempts, chosen, failure, call, result);
                return;
            }
            Call called = chosen;
            answer.whenComplete((value, failure) -> {
                if (failure == null) {
                    attempts.succeeded(called);
                    result.complete(value);
                } else {
                    failed(attempts, called, failure, call, result);
                }
            });
        });
    }

    // The returned future receives every failure.
    @SuppressWarnings("FutureReturnValueIgnored")
    private <T> void failed(
            Attempts attempts,
            Call chosen,
            Throwable wrapped,
            Function<ServiceInstance, ? extends CompletionStage<T>> call,
            CompletableFuture<T> result) {
        Throwable failure = CallFailures.unwrap(wrapped);
        long pauseNanos;
        try {
            pauseNanos = attempts.failed(chosen, failure);
        } catch (RuntimeException | Error ofRule) {
            result.completeExceptionally(ofRule);
            return;
        }
        if (pauseNanos == Attempts.OVER) {
            result.completeExceptionally(failure);
            return;
        }
        timer.schedule(pauseNanos, () -> ApplicationThreads.shared().execute(() -> {
            if (result.isDone()) {
                attempts.abandoned(failure);
            } else {
                attempt(attempts, call, result);
            }
        }));
    }
}
