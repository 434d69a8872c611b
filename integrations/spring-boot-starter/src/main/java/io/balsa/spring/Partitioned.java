package io.balsa.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Runs a method of a singleton bean for each partition that this instance owns, as a {@link io.balsa.lock.PartitionWorker}. The method takes a
 * {@link io.balsa.lock.Partition}, returns nothing, and works while the partition is owned.
 *
 * <p>A checkpoint within a writable transaction of Spring is stored after the commit, and dropped by a rollback; {@code checkpointAsync} then
 * completes at once. {@code @Async} and {@code @Cacheable} do not apply to the method. With {@link LeaderOnly}, the leader owns all partitions.
 *
 * <p>The instance joins and leaves the group in the same lifecycle phase as the elections of {@link LeaderOnly}. All attributes may have placeholders.
 * Each time other than {@code 0} needs a unit.
 */
@Documented
@Reflective
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Partitioned {
    /** The name of the group, which only one method of the application may use. */
    String name();

    /** The number of partitions. */
    String count();

    /** An id that outlasts a restart, unlike the name of a Deployment's pod; see {@link io.balsa.lock.Partitions.Builder#instanceId}. */
    String instanceId() default "";

    /** How long the partitions wait for an instance with an {@link #instanceId}. */
    String restartWait() default "1m";

    /** How long the method may take to return after its partition is revoked. */
    String revocationTimeout() default "10s";
}
