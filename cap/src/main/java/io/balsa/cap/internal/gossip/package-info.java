/**
 * Spreads maps over the nodes: the thread, the messages and the port to a network.
 */
package io.balsa.cap.internal.gossip;
