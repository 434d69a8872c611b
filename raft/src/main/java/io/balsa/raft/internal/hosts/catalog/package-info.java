/**
 * The life cycle of the groups of {@code RaftGroups}: which groups exist, and where their replicas are. The hosts converge on one {@link
 * io.balsa.raft.internal.hosts.catalog.Incarnation} per name, and each derives from it what to start, stop and erase.
 * There is no thread, clock, file or socket here, so the simulator runs this code. Begin with {@link GroupCatalog}.
 */
package io.balsa.raft.internal.hosts.catalog;
