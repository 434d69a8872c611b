/**
 * Serves reads from the state machine once their index is applied, and keeps those that wait for a change. Begin with
 * {@code StateReads}.
 */
package io.balsa.raft.internal.node.reads;
