/**
 * The connections between servers, which carry Raft's messages. Begin with
 * {@link NettyGroupTransports}, whose port and connections all groups of a process share. The package {@code
 * network.wire} encodes the messages.
 *
 * <table>
 * <caption>Where to find what</caption>
 * <tr><th>To find<th>read
 * <tr><td>the port for the other servers, and the connections to
 *     them<td>{@link io.balsa.raft.internal.network.peer.PeerConnections}
 * <tr><td>where messages of other servers enter<td>{@link io.balsa.raft.internal.network.peer.InboundPeer}
 * <tr><td>where messages to other servers leave<td>{@link io.balsa.raft.internal.network.peer.PeerOutbox}
 * <tr><td>which servers may connect<td>{@link io.balsa.raft.internal.network.peer.PeerGate},
 *     {@link io.balsa.raft.internal.network.peer.Introductions}
 * </table>
 */
package io.balsa.raft.internal.network.peer;
