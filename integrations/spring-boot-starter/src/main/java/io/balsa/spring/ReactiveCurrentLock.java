package io.balsa.spring;

import io.balsa.lock.LockLease;
import io.balsa.spring.internal.advice.ReactiveCalls;
import io.balsa.spring.internal.held.HeldByThread;
import reactor.core.publisher.Mono;

/**
 * The lock under which a reactive method with {@link BalsaLock} or {@link LeaderOnly} runs. It is in the Reactor context, under the key
 * {@code LockLease.class}. Needs Reactor on the class path.
 *
 * <pre>{@code
 * @BalsaLock("orders-#{#id}")
 * public Mono<Receipt> charge(long id) {
 *     return ReactiveCurrentLock.lease().flatMap(lease -> payments.charge(id, lease.token()));
 * }
 * }</pre>
 */
public final class ReactiveCurrentLock {
    private ReactiveCurrentLock() {}

    /**
     * The lease of the innermost such method, on whatever thread the work runs. Do not close it. In a Kotlin suspend function, call
     * {@code lease().awaitSingle()}.
     *
     * @return fails with {@link IllegalStateException} if it is not part of the publisher that such a method returns
     */
    public static Mono<LockLease> lease() {
        return Mono.deferContextual(context -> Mono.justOrEmpty(context.<LockLease>getOrEmpty(LockLease.class)))
                .switchIfEmpty(
                        Mono.error(
                                () -> new IllegalStateException(
                                        "this subscription has no lock: make lease() part of the publisher that a method with @BalsaLock or"
                                                + " @LeaderOnly returns; the method must be called through its bean, not from the same object")));
    }

    /** Like {@link #lease()}, for one of the {@link BalsaLock#keys} of this method or its callers. */
    public static Mono<LockLease> lease(String key) {
        return Mono.deferContextual(context -> Mono.just(HeldByThread.leaseAmong(ReactiveCalls.scopeOf(context), key)));
    }
}
