/**
 * The operating system's resources: {@code pools} starts threads, {@code threads} assigns tasks to them, and {@code
 * files} has what differs between systems.
 */
package io.balsa.raft.internal.platform;
