/**
 * Balsa in a Spring Boot application. The starter makes the application a node or a client of a cluster, and gives {@link
 * io.balsa.spring.BalsaLock} and {@link io.balsa.spring.LeaderOnly} their effect.
 *
 * <p>Begin with {@link io.balsa.spring.BalsaAutoConfiguration}, which makes the beans. {@code LockInterceptor} and {@code
 * LeaderInterceptor} run the annotated methods.
 */
package io.balsa.spring;
