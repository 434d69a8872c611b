/**
 * Makes entries, term and vote durable for the driver. Begin with {@code LogWriter}. {@code GroupSync} syncs a log that
 * groups share. Not exported.
 */
package io.balsa.raft.internal.node.durability;
