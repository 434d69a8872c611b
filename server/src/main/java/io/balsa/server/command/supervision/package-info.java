/**
 * The processes of a job of {@code lock run}: starts them, finds them, and stops them before the lock can be granted
 * again.
 *
 * <p>Begin with {@link io.balsa.server.command.supervision.ChildProcess}.
 * {@link io.balsa.server.command.supervision.JobProcesses} finds the processes, and {@code JobGuard} kills them when
 * this process can't.
 */
package io.balsa.server.command.supervision;
