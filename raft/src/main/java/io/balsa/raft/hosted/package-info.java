/**
 * What a node must know of an application's state beyond {@link io.balsa.raft.port.StateMachine}. Not exported: applications use
 * {@code io.balsa.raft.RaftGroup}.
 */
package io.balsa.raft.hosted;
