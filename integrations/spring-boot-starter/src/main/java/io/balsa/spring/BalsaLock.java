package io.balsa.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean only while this process holds a lock of the cluster. At most one process runs it at a time for each key.
 *
 * <pre>{@code
 * @BalsaLock("orders-#{#id}")
 * public void charge(long id) {
 *     payments.charge(id, CurrentLock.lease().token());
 * }
 * }</pre>
 *
 * <ul>
 *   <li>The lock is acquired after Spring Security's checks and before the method's transaction begins; {@code balsa.advice.order} changes
 *       that. It is released after that transaction, or the caller's, completes. A transaction is rolled back if the lock was lost.
 *   <li>Give JPA entities a {@code @Version}. Without one, a Hibernate entity that another writer has provably changed since it was read is
 *       refreshed, or its write fails with an optimistic locking exception.
 *   <li>When the lock is lost, the thread is interrupted, and the caller gets a {@link io.balsa.lock.LockLostException}, also if the
 *       method ended in spite of that. It has the outcome and the result of the method; for a publisher, that is its last value.
 *       {@link CurrentLock#lease} has the fencing token, by which a resource refuses a late write.
 *   <li>A method that returns a {@link java.util.concurrent.CompletableFuture} does not block its caller. It runs on a thread of Balsa once the
 *       lock is acquired, with the caller's security context and MDC and the application's
 *       {@link org.springframework.core.task.TaskDecorator}s, and keeps the lock until its future completes.
 *       Cancelling the caller's future ends the wait; work that has begun keeps its lock. With {@code @Async}, or within the
 *       caller's transaction, the method waits and runs on the calling thread.
 *   <li>With a {@code Mono}, a {@code Flux} or a Kotlin suspend function, each subscription acquires the lock without blocking, and then calls
 *       the method. {@link ReactiveCurrentLock#lease} has the token. A lost lock cancels the work. After a
 *       cancellation, a {@code Mono} that has begun goes on under its lock for up to one {@link #ttl}, unless it runs
 *       in the caller's transaction or under {@link LeaderOnly}. Any other cancellation releases the lock, after a
 *       coroutine has finished. A subscriber that has no demand for a {@link #ttl} loses the lock.
 *   <li>Other results whose work goes on after the call, such as a {@code Stream}, fail the start.
 *   <li>A run of a {@link org.springframework.scheduling.annotation.Scheduled} method is left out while the cluster does not answer, with
 *       one warning for an outage. Other callers get a {@link io.balsa.raft.client.RequestException}.
 *   <li>A call within such a method for the same key, in the same thread or reactive chain, goes on under the same lock.
 *   <li>Like each annotation of Spring, it counts for calls from other beans. The start fails if the method is private,
 *       static or final, is a lifecycle callback such as {@code @PostConstruct}, or is called on {@code this} by a
 *       method without {@code @BalsaLock} or {@code @LeaderOnly}. A caller that may be guarded or unused gets a
 *       warning: a private method, a lambda, a helper of a guarded method, or a method inherited from a library.
 * </ul>
 *
 * <p>Each time other than {@code 0} needs a unit, as in {@code 60s}.
 *
 * <p>Within one reactive transaction, make calls for the same key sequentially, as with {@code concatMap}. A concurrent call
 * waits for the lock that the transaction holds, and times out.
 *
 * <p>Publishers keep their Reactor context, and other types with a reactive adapter work like {@code Flux}. A method that
 * returns a future also gets the caller's locale and request attributes, and with {@code io.micrometer:context-propagation}
 * every registered thread-local. With {@code balsa.advice.futures-on-calling-thread=true}, it waits and runs on the calling
 * thread.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface BalsaLock {
    /** What to do when another process holds the lock for longer than the wait. */
    enum IfHeld {
        /** Throw a {@link io.balsa.lock.LockNotAcquiredException}. */
        FAIL,
        /** Leave the call out. Only for results that can be empty: nothing, an {@link java.util.Optional}, a future of these, a {@code Mono} or a {@code Flux}. */
        SKIP
    }

    /**
     * The key of the lock. Expressions of Spring stand in <code>#{…}</code>, and see the parameters of the method: {@code #id}, or
     * {@code #p0} for the first one. Placeholders of the configuration stand in <code>${…}</code>. A parameter that
     * lacks the braces, as in {@code order-#id}, fails the start. An expression whose value is a list fails the call:
     * see {@link #keys}.
     */
    String value() default "";

    /**
     * Several keys, in place of {@link #value} and with its syntax. An expression whose value is a collection or an array gives one key per
     * element, as in <code>account-#{#ids}</code>; a call without any key throws {@link IllegalArgumentException}. The keys are acquired in sorted
     * order, so two calls can't deadlock. {@link CurrentLock#lease(String)} has the token of each.
     */
    String[] keys() default {};

    /**
     * The maximum hold time, such as {@code 5m}; none by default. The lock then counts as lost, and is released when the method has stopped, or
     * after one more second. It does not apply to a key that the call reenters.
     */
    String holdAtMost() default "";

    /**
     * How long to wait for the lock, such as {@code 15s}; {@code 0s} does not wait. A wait that is longer than the {@link #ttl} outlasts
     * the death of the instance that holds the lock.
     */
    String waitAtMost() default "15s";

    /**
     * How long the lock outlives this process if that dies, such as {@code 10s}. A living process renews it for as long as the method
     * runs.
     */
    String ttl() default "10s";

    /** What to do when another process holds the lock for longer than the wait. */
    IfHeld ifHeld() default IfHeld.FAIL;

    /**
     * The table of a {@link io.balsa.lock.fencing.JdbcFence}, such as {@code balsa_fence}; none by default. The fence guards the method's
     * JDBC or JPA transaction before the method runs, so the database itself orders it before the next holder's, or rejects it with a
     * {@link io.balsa.lock.fencing.StaleTokenException}. The table must exist. A call without such a transaction throws
     * {@link IllegalStateException}. Placeholders of the configuration stand in <code>${…}</code>.
     */
    String fence() default "";
}
