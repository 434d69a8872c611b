/**
 * The public names for applications that open storage and network themselves. New applications use {@code
 * io.balsa.raft.RaftGroups} instead. Values such as {@link io.balsa.raft.adapter.HostAndPort} are used in all of Balsa.
 * Classes that open something, such as {@link io.balsa.raft.adapter.DataDirectory}, only call the class of the same name in
 * {@code io.balsa.raft.storage} or {@code io.balsa.raft.network}.
 *
 * <p>Only the types of this package that the published Javadoc shows are API. Its other public types are <b>internal</b>.
 */
package io.balsa.raft.adapter;
