/**
 * The commands for locks and partitioned work: {@code lock} and {@code partition}.
 *
 * <p>{@code LockRunCommand} holds the lock of a job, and leaves its processes to the package {@code supervision}.
 */
package io.balsa.server.command.locks;
