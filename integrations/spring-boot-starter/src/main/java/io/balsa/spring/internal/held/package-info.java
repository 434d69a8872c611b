/**
 * The locks and leaderships that an application holds, and the work that runs under them. Begin with {@code Held}: a
 * {@code HeldLock} for one call, or the {@code Term} of an {@code Election}. {@code HeldByThread} has those of a
 * thread.
 *
 * <p>A {@code Permit} keeps one for asynchronous work, and {@code CallersTransaction} until a transaction ends. {@code
 * CommitChecks} rolls back a commit under a lock that is lost or closed, and {@code PositionSaves} has the one
 * exception. {@code Works} interrupts and awaits the work, when a leadership ends or at shutdown.
 */
package io.balsa.spring.internal.held;
