/**
 * How a command reaches a cluster: its addresses, TLS and user, and what the nodes say about each other.
 *
 * <p>Begin with {@link io.balsa.server.command.connection.Cluster}.
 * {@link io.balsa.server.command.connection.ClusterStatus} asks each node for its status.
 */
package io.balsa.server.command.connection;
