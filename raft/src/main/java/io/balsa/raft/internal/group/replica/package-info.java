/**
 * The application's code within one member: its state, its queries, its validator and its listeners. Begin with {@code
 * Replica} and {@code GroupMachine}.
 */
package io.balsa.raft.internal.group.replica;
