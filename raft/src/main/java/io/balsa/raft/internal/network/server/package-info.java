/**
 * A server's side of its clients' connections. Begin with {@link ClientConnection}, where the request of a client
 * enters the server.
 *
 * <table>
 * <caption>Where to find what</caption>
 * <tr><th>To find<th>read
 * <tr><td>the port for clients<td>{@link io.balsa.raft.internal.network.server.NettyServiceServer}
 * <tr><td>clients of groups, at the port for the other servers<td>{@link GroupClients}
 * <tr><td>which clients may connect<td>{@link io.balsa.raft.internal.network.server.ClientGate}
 * <tr><td>which user a client is<td>{@link io.balsa.raft.internal.network.server.ClientIdentities}
 * <tr><td>how much memory clients may use, and how many may connect
 *     <td>{@link io.balsa.raft.internal.network.server.ClientCapacity}
 * <tr><td>how a follower forwards requests to the leader<td>{@link io.balsa.raft.internal.network.server.Forwarder}
 * </table>
 */
package io.balsa.raft.internal.network.server;
