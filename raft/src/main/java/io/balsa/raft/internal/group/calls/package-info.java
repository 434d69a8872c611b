/**
 * The way of an application's commands and reads to its group, from a member or from a client. Begin with {@code
 * GroupCalls}; {@code GroupPort} has what all groups of a process share for them.
 */
package io.balsa.raft.internal.group.calls;
