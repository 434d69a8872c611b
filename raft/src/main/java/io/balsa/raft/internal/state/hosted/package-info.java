/**
 * What a node must know of an application's state beyond {@link io.balsa.raft.port.StateMachine}, and of its host. Not exported: applications use
 * {@code io.balsa.raft.RaftGroup}.
 */
package io.balsa.raft.internal.state.hosted;
