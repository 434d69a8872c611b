/**
 * All TCP connections: between servers, and between clients and servers. A connection is a sequence of frames. The first frame in each
 * direction is the handshake, which decides whether the connection is accepted.
 *
 * <table>
 * <caption>Where to find what</caption>
 * <tr><th>To find<th>read
 * <tr><td>the handlers of every connection, with or without TLS<td>{@link io.balsa.raft.network.connection.ConnectionPipeline}
 * <tr><td>where the request of a client enters the server<td>{@link io.balsa.raft.network.server.ClientConnection}
 * <tr><td>where messages of other servers enter<td>{@link io.balsa.raft.network.peer.InboundPeer}
 * <tr><td>where messages to other servers leave<td>{@link io.balsa.raft.network.peer.PeerOutbox}
 * <tr><td>how a client sends its requests<td>{@link io.balsa.raft.network.client.NettyRaftService}, {@link
 *     io.balsa.raft.network.client.ServerLink}, {@link io.balsa.raft.network.client.ServerConnection}
 * <tr><td>how a client tells a slow connection from a dead one<td>{@link io.balsa.raft.network.client.LinkMonitor}
 * <tr><td>which servers and clients may connect<td>{@link io.balsa.raft.network.peer.PeerGate}, {@link io.balsa.raft.network.server.ClientGate}
 * <tr><td>how much memory clients may use, and how many may connect<td>{@link io.balsa.raft.network.server.ClientCapacity}
 * <tr><td>which user a client is<td>{@link io.balsa.raft.network.server.ClientIdentities}
 * <tr><td>the bytes of a message<td>{@link io.balsa.raft.network.wire.PeerCodec} and {@link io.balsa.raft.network.wire.ClientCodec}, with the files in
 *     {@code src/main/proto}
 * </table>
 *
 * <p>A server has one port for the other servers ({@link io.balsa.raft.network.peer.PeerConnections}) and one for clients ({@link
 * io.balsa.raft.network.server.NettyServiceServer}). Clients of an application's own groups use the first one ({@link
 * io.balsa.raft.network.server.GroupClients}).
 */
package io.balsa.raft.network;
