/**
 * The commands that save a cluster's state, and that restore, import or discard a node's data: {@code backup},
 * {@code recover} and {@code data}.
 *
 * <p>Begin with {@link io.balsa.server.command.backups.BackupCommand}. {@code NewCluster} creates the first node of a
 * new cluster, and {@code RestoredNode} a node of a cluster that keeps its ID.
 */
package io.balsa.server.command.backups;
