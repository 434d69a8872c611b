/**
 * Decides which threads may use the state machine: the applier alone, or readers beside each other. Begin with
 * {@code StateMachineGate}. Not exported.
 */
package io.balsa.raft.internal.node.gate;
