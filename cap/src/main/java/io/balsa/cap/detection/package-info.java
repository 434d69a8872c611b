/**
 * Finds out which members of a cluster this node can exchange messages with. Pure: time and messages come in, states and messages go
 * out. No clock, thread, logger, socket or random global. Begin with {@link io.balsa.cap.detection.PartitionDetector}.
 *
 * <p>Only the types of this package that the published Javadoc shows are API. Its other public types are <b>internal</b>.
 */
package io.balsa.cap.detection;
