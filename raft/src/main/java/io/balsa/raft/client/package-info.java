/**
 * The client of a group. It finds the leader, retries a request where that is safe, and tells a request that had no effect from one
 * with an unknown outcome. It works over any {@link io.balsa.raft.port.RaftService}, in the same process or over a connection.
 *
 * <p>Begin with {@link io.balsa.raft.client.RaftClient}, then {@code Call}, which has the attempts of one request.
 *
 * <p>Only the types of this package that the published Javadoc shows are API. Its other public types are <b>internal</b>.
 */
package io.balsa.raft.client;
