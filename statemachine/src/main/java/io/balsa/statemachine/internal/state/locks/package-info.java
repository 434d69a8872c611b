/**
 * Locks, read-write locks and semaphores. Begin with {@code LockTable}, which is fair: {@code acquire} overtakes no
 * waiter, and {@code grantToWaiters} serves them in the order of their requests. Not exported.
 *
 * <p>{@code NamedLock} and its holders and waiters are in {@code sessions}, since sessions refer to them.
 */
package io.balsa.statemachine.internal.state.locks;
