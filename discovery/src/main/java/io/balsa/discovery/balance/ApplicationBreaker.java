package io.balsa.discovery.balance;

import io.balsa.raft.client.NotAppliedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import java.util.Objects;

/** The application's own circuit breaker. It gets one result per call, and its settings alone decide. */
final class ApplicationBreaker implements CallBreaker {
    private final LoadBalancer balancer;
    private final CircuitBreaker breaker;

    ApplicationBreaker(LoadBalancer balancer, CircuitBreaker breaker) {
        this.balancer = balancer;
        this.breaker = Objects.requireNonNull(breaker, "breaker");
    }

    @Override
    public long begin() {
        if (!breaker.tryAcquirePermission()) {
            throw new NotAppliedException("service '" + balancer.service() + "' was not called: the application's"
                    + " circuit breaker '" + breaker.getName() + "' is " + breaker.getState()
                    + ". Its settings decide when it lets calls through again");
        }
        return breaker.getCurrentTimestamp();
    }

    @Override
    public Call chooseFirst(CallRequest request) {
        return balancer.choose(request);
    }

    @Override
    public void succeeded(long begun, Call last) {
        breaker.onSuccess(breaker.getCurrentTimestamp() - begun, breaker.getTimestampUnit());
    }

    @Override
    public void failed(long begun, Throwable failure) {
        breaker.onError(breaker.getCurrentTimestamp() - begun, breaker.getTimestampUnit(), failure);
    }

    @Override
    public void released() {
        breaker.releasePermission();
    }
}
