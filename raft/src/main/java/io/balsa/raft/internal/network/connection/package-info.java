/**
 * What all connections share: event loops, sockets, TLS, and the exchange of the handshake. Only this package knows how
 * Netty reaches the operating system. Begin with {@link ConnectionPipeline}, which adds the handlers of every
 * connection, with or without TLS.
 *
 * <table>
 * <caption>Where to find what</caption>
 * <tr><th>To find<th>read
 * <tr><td>the threads<td>{@link io.balsa.raft.internal.network.connection.NetworkThreads}
 * <tr><td>how a connection is opened<td>{@link io.balsa.raft.internal.network.connection.Dialer},
 *     {@link io.balsa.raft.internal.network.connection.HandshakeDialer}
 * <tr><td>how a connection is accepted<td>{@link io.balsa.raft.internal.network.connection.Listener},
 *     {@link io.balsa.raft.internal.network.connection.HandshakeAcceptor}
 * <tr><td>TLS<td>{@link io.balsa.raft.internal.network.connection.Tls}
 * </table>
 */
package io.balsa.raft.internal.network.connection;
