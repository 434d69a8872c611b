/**
 * Runs the methods with {@code BalsaLock} and {@code LeaderOnly}, and adapts the advice of those with {@code
 * Partitioned}. Begin with {@code LockInterceptor} and {@code LeaderInterceptor}.
 *
 * <p>{@code GuardPostProcessor} adds them to a bean, and {@code GuardedMethods} reads each annotation into a {@code
 * Guard}. {@code FutureCalls} and {@code ReactiveCalls} guard asynchronous methods without blocking. {@code
 * TransactionAdvice} runs inside the method's own transaction, and {@code EntityChecks} installs the checks of JPA.
 */
package io.balsa.spring.internal.advice;
