/**
 * The interfaces between a node and its surroundings: storage, network, time, the state machine and clients. A node depends only on
 * these interfaces, so the simulator can replace every file, connection and clock. Each interface states what an implementation must
 * guarantee, above all what must be durable and when.
 *
 * <p>Begin with {@link LogStorage} and {@link io.balsa.raft.port.StateMachine}, then {@link
 * io.balsa.raft.port.Transport}. Clients use {@link RaftService}.
 */
package io.balsa.raft.internal.port;
