/**
 * The life cycle of the groups of {@code RaftGroups}: which groups exist, and where their replicas are. The hosts converge on one {@link
 * io.balsa.raft.catalog.Incarnation} per name, and each derives from it what to start, stop and erase. There is no thread, clock, file or socket
 * here, so the simulator runs this code. Begin with {@link io.balsa.raft.catalog.GroupCatalog}.
 */
package io.balsa.raft.catalog;
