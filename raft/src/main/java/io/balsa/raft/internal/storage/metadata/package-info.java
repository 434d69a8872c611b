/**
 * The small files that a server keeps beside its log: its term and vote, and what it remembers of its group and its
 * peers. Begin with {@link io.balsa.raft.internal.storage.metadata.FileHardStateStorage}.
 *
 * <p>{@link KnownPeers} rejects a peer whose data directory was wiped, or is an old copy. The description of {@code
 * storage.directory} lists the files.
 */
package io.balsa.raft.internal.storage.metadata;
