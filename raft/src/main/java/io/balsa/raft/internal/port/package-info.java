/**
 * The interfaces between a node and its surroundings: storage, network, time and clients. A node depends only on these
 * interfaces, so the simulator can replace every file, connection and clock. Each interface states what an
 * implementation must guarantee.
 *
 * <p>Begin with the packages {@code storage} and {@code transport} below this one, and with {@link
 * io.balsa.raft.port.StateMachine}. Clients use {@link RaftService}.
 */
package io.balsa.raft.internal.port;
