/**
 * A map that every node keeps, and that goes on without a quorum. It is a pure function like {@code io.balsa.raft.core}: no input or
 * output, no clock, no thread. Begin with {@link io.balsa.cap.gossip.core.MapReplica}.
 *
 * <p>Only the types of this package that the published Javadoc shows are API. Its other public types are <b>internal</b>.
 */
package io.balsa.cap.gossip.core;
