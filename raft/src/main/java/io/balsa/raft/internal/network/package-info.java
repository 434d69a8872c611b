/**
 * All TCP connections: between servers, and between clients and servers. A connection is a sequence of frames. The
 * first frame in each direction is the handshake, which decides whether the connection is accepted.
 *
 * <p>A server has one port for the other servers ({@code PeerConnections}) and one for clients
 * ({@code NettyServiceServer}). Clients of an application's own groups use the first one ({@code GroupClients}).
 *
 * <table>
 * <caption>The packages; each uses only those above it</caption>
 * <tr><th>Package<th>owns
 * <tr><td>{@link io.balsa.raft.internal.network.tls}<td>the cluster key, certificates and TLS engines
 * <tr><td>{@code proto}<td>the classes that Protobuf generates
 * <tr><td>{@link io.balsa.raft.internal.network.wire}<td>frames, and the encoding of every message
 * <tr><td>{@link io.balsa.raft.internal.network.connection}<td>event loops, sockets, TLS, and the exchange of the
 *     handshake
 * <tr><td>{@link io.balsa.raft.internal.network.client}<td>a client's side of its connections
 * <tr><td>{@link io.balsa.raft.internal.network.server}<td>a server's side of its clients' connections
 * <tr><td>{@link io.balsa.raft.internal.network.peer}<td>the connections between servers
 * </table>
 */
package io.balsa.raft.internal.network;
