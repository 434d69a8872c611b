/**
 * One node's copy of a map, and the protocol by which copies converge. Begin with {@code MapReplica}. Like the Raft
 * core, it is a pure function, with no I/O, clock or thread.
 */
package io.balsa.cap.internal.gossip.core;
