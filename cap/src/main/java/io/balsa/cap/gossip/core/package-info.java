/**
 * The versions of a map's entries, and how replicas merge and synchronize them.
 *
 * <p>The replica itself, {@code MapReplica}, is a pure function like the Raft core: it has no I/O, clock or thread.
 */
package io.balsa.cap.gossip.core;
