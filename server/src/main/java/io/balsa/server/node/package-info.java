/**
 * What {@code balsa serve} starts: the node, its log and its health checks, as the configuration describes them.
 *
 * <p>Begin with {@link io.balsa.server.node.NodeStart}. {@link io.balsa.server.command.serve.ServeCommand} has the
 * order in which the parts start and stop.
 */
package io.balsa.server.node;
