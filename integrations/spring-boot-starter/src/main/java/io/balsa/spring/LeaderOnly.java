package io.balsa.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean only on the instance of the application that is elected leader. The other instances skip the call.
 *
 * <pre>{@code
 * @Scheduled(cron = "0 0 3 * * *")
 * @LeaderOnly
 * public void sendReports() { … }
 * }</pre>
 *
 * <ul>
 *   <li>An election begins when the application has started, for each name that such an annotation has. When the leader ends or is cut
 *       off, another instance is elected.
 *   <li>When the leadership ends while a method runs, its thread is interrupted. The next leader begins after the method has ended,
 *       unless this process lost contact with the cluster. {@link CurrentLock#lease} has the fencing token for what the method writes to.
 *   <li>A transaction that is not committed when the leadership ends is rolled back. If Balsa rejects its commit, the
 *       caller gets a {@link io.balsa.lock.LockLostException}. At a shutdown, the method can still
 *       {@linkplain CurrentLock#savePosition save its position}.
 *   <li>A call from work of the leader, when the leadership is over, throws a {@link io.balsa.lock.LockLostException}, so that this work
 *       ends, too.
 *   <li>{@link LeadershipGainedEvent} and {@link LeadershipLostEvent} tell of each change.
 *   <li>It is for methods that return nothing or an {@link java.util.Optional}, which is empty on the other instances. On a class it counts
 *       for all such methods of the class that are not private. A scheduled method of such a class that can't be
 *       left out fails the start. Listeners for the two events are always called.
 *   <li>It is also for futures of nothing or of an {@code Optional}, for a {@code Mono} or a {@code Flux}, and for Kotlin suspend functions.
 *       The leadership covers their work until it completes, and is checked for each subscription. When it ends, subscriptions are cancelled
 *       and fail with a {@link io.balsa.lock.LockLostException}. On a class, it counts for publishers of values only if they are scheduled.
 *   <li>Like each annotation of Spring, it counts for calls from other beans and from Spring's scheduler, not from the
 *       same object. The start fails for such a call, and for a lifecycle callback that has the annotation itself, as
 *       with {@link BalsaLock}. With the annotation on the class, only a call of a scheduled method fails the start.
 * </ul>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface LeaderOnly {
    /**
     * The name of the election, which has one leader of all applications in the cluster that use this name. Unless set, it is the
     * application's name ({@code spring.application.name}) with {@code -leader}; the start fails if there is neither. Locks and
     * elections share their names. Placeholders of the configuration stand in <code>${…}</code>.
     */
    String value() default "";

    /**
     * The table of a {@link io.balsa.lock.fencing.JdbcFence}, such as {@code balsa_fence}; none by default. The fence guards the method's
     * JDBC or JPA transaction before the method runs, so the database itself orders it before the next leader's, or rejects it with a
     * {@link io.balsa.lock.fencing.StaleTokenException}. The table must exist. A call without such a transaction throws
     * {@link IllegalStateException}. Placeholders of the configuration stand in <code>${…}</code>.
     */
    String fence() default "";
}
