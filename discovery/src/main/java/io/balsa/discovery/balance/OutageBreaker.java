package io.balsa.discovery.balance;

import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.internal.client.Timer;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The default circuit breaker, which rejects calls only while all instances of a service fail.
 *
 * <p>Resilience4j's failure rate opens it. That rate may come from one instance, so an open breaker still sends calls
 * to the instances that are not {@linkplain Member#isFailing failing}. If there is none, or none responds, it lets a
 * round of trial calls through every 10 s. The first success closes it.
 *
 * <p>Resilience4j's half-open state is never entered, since no permission is requested. That state waits for the
 * results of all its trial calls, and its only remedy for one that hangs is a timeout that ignores the results of the
 * others.
 */
final class OutageBreaker implements CallBreaker {
    private static final long TRIAL_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A round has at least this many trial calls, so that a few long ones do not keep a small service closed off. */
    private static final int MIN_TRIALS = 10;

    private final LoadBalancer balancer;
    private final Timer timer;
    private final CircuitBreaker rate;

    /** Written under the lock of this. */
    private volatile boolean isOpen;

    // Guarded by this.
    private long roundNanos;
    private int trialsLeft;
    private int turn;

    OutageBreaker(LoadBalancer balancer, Timer timer) {
        this.balancer = balancer;
        this.timer = timer;
        this.rate = CircuitBreaker.of(
                balancer.service(),
                CircuitBreakerConfig.custom()
                        // A window of time would never reach its minimum for a service that gets few calls.
                        .slidingWindowType(CircuitBreakerConfig.SlidingWindowType.COUNT_BASED)
                        .slidingWindowSize(100)
                        .minimumNumberOfCalls(20)
                        .failureRateThreshold(50)
                        // Slow calls can't be turned off, so none is slow: only the caller's timeout fails a call.
                        .slowCallDurationThreshold(Duration.ofNanos(Long.MAX_VALUE))
                        // The client's rule has already decided which failures count.
                        .recordException(failure -> true)
                        .automaticTransitionFromOpenToHalfOpenEnabled(false)
                        .build());
    }

    @Override
    public long begin() {
        return timer.nanoTime();
    }

    @Override
    public Call chooseFirst(CallRequest request) {
        Call chosen = balancer.choose(request);
        if (!isOpen || !chosen.member().isFailing()) {
            return chosen;
        }
        chosen.abandoned();
        chosen.close();
        Member member = whileOpen(balancer.callable(), chosen.member());
        member.begin();
        return new Call(member);
    }

    /** @param chosen the balancer's choice, which stands if the breaker has closed or no instance is left */
    private synchronized Member whileOpen(List<Member> members, Member chosen) {
        if (!isOpen || members.isEmpty()) {
            return chosen;
        }
        List<Member> working =
                members.stream().filter(member -> !member.isFailing()).toList();
        // An instance whose calls hang never fails, and must not keep trial calls from the others.
        boolean mayAllHang = working.stream().allMatch(member -> member.open() > 0);
        if (mayAllHang && takeTrial(members.size())) {
            return nextOf(members);
        }
        if (working.isEmpty()) {
            throw new NotAppliedException("service '" + balancer.service()
                    + "' was not called, since all its instances fail: the circuit breaker '" + rate.getName()
                    + "' is OPEN. It lets trial calls through every 10 s; the earlier failures tell why they failed");
        }
        return nextOf(working);
    }

    /** Begins a round of trial calls if one is due, and returns whether the round has a call left. */
    private boolean takeTrial(int instances) {
        long now = timer.nanoTime();
        if (now - roundNanos >= TRIAL_INTERVAL_NANOS) {
            roundNanos = now;
            trialsLeft = Math.max(MIN_TRIALS, instances);
        }
        if (trialsLeft == 0) {
            return false;
        }
        trialsLeft--;
        return true;
    }

    private Member nextOf(List<Member> members) {
        return members.get(Math.floorMod(turn++, members.size()));
    }

    @Override
    public void succeeded(long begun, Call last) {
        boolean wasOpen;
        synchronized (this) {
            rate.onSuccess(timer.nanoTime() - begun, TimeUnit.NANOSECONDS);
            wasOpen = rate.getState() == CircuitBreaker.State.OPEN;
            if (wasOpen) {
                rate.transitionToClosedState();
                isOpen = false;
            }
        }
        if (wasOpen) {
            // It may be the only instance that works, so its ejection must not keep calls from it.
            last.member().readmit();
        }
    }

    @Override
    public synchronized void failed(long begun, Throwable failure) {
        long now = timer.nanoTime();
        rate.onError(now - begun, TimeUnit.NANOSECONDS, failure);
        if (!isOpen && rate.getState() == CircuitBreaker.State.OPEN) {
            isOpen = true;
            roundNanos = now;
            trialsLeft = 0;
        }
    }

    /** There is no permission to release, and the next round replaces a trial call. */
    @Override
    public void released() {}
}
