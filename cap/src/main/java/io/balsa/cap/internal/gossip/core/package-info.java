/**
 * The messages, the clock and the capacity of {@code MapReplica}, which stands beside the versions that it merges, in
 * {@link io.balsa.cap.gossip.core}. All of it is pure.
 */
package io.balsa.cap.internal.gossip.core;
