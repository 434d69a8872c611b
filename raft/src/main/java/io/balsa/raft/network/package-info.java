/**
 * All TCP connections: between servers, and between clients and servers. A connection is a sequence of frames. The first frame in each
 * direction is the handshake, which decides whether the connection is accepted.
 *
 * <table>
 * <caption>Where to find what</caption>
 * <tr><th>To find<th>read
 * <tr><td>the handlers of every connection, with or without TLS<td>{@link io.balsa.raft.network.ConnectionPipeline}
 * <tr><td>where the request of a client enters the server<td>{@link io.balsa.raft.network.ClientConnection}
 * <tr><td>where messages of other servers enter<td>{@link io.balsa.raft.network.InboundPeer}
 * <tr><td>where messages to other servers leave<td>{@link io.balsa.raft.network.PeerOutbox}
 * <tr><td>how a client sends its requests<td>{@link io.balsa.raft.network.NettyRaftService}, {@link
 *     io.balsa.raft.network.ServerLink}, {@link io.balsa.raft.network.ServerConnection}
 * <tr><td>how a client tells a slow connection from a dead one<td>{@link io.balsa.raft.network.LinkMonitor}
 * <tr><td>which servers and clients may connect<td>{@link io.balsa.raft.network.PeerGate}, {@link io.balsa.raft.network.ClientGate}
 * <tr><td>how much memory clients may use, and how many may connect<td>{@link io.balsa.raft.network.ClientCapacity}
 * <tr><td>which user a client is<td>{@link io.balsa.raft.network.ClientIdentities}
 * <tr><td>the bytes of a message<td>{@link io.balsa.raft.network.PeerCodec} and {@link io.balsa.raft.network.ClientCodec}, with the files in
 *     {@code src/main/proto}
 * </table>
 *
 * <p>A server has one port for the other servers ({@link io.balsa.raft.network.PeerConnections}) and one for clients ({@link
 * io.balsa.raft.network.NettyServiceServer}). Clients of an application's own groups use the first one ({@link
 * io.balsa.raft.network.GroupClients}).
 */
package io.balsa.raft.network;
