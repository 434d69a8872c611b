/**
 * Follows who leads. {@code LeaderFence} has the fencing token of this node, {@code RoleAnnouncer} notifies the
 * listener, and {@code LeaderHistory} keeps the last leaders.
 */
package io.balsa.raft.internal.node.leadership;
