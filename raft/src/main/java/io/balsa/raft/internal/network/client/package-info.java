/**
 * A client's side of its connections to servers. Servers use it too, to forward requests. Begin with
 * {@link NettyRaftService}, which sends the requests for one server. Finding the leader and retrying belong to {@code
 * internal.client.engine}.
 *
 * <table>
 * <caption>Where to find what</caption>
 * <tr><th>To find<th>read
 * <tr><td>how a client sends its requests<td>{@link ServerLink}, which the simulator runs too, and {@link
 *     ServerConnection}
 * <tr><td>how a client tells a slow connection from a dead one<td>{@link LinkMonitor}
 * <tr><td>how a client keeps to one cluster<td>{@link io.balsa.raft.internal.network.client.ClientCluster}
 * </table>
 */
package io.balsa.raft.internal.network.client;
