/**
 * Finds out which members of a cluster this node can exchange messages with. Pure: time and messages come in, states and messages go
 * out. No clock, thread, logger, socket or random global. Begin with {@link PartitionDetector}.
 */
package io.balsa.cap.internal.detection;
