/**
 * Spreads maps over the nodes: the thread, the messages and the port to a network.
 *
 * <p>Only the types of this package that the published Javadoc shows are API. Its other public types are <b>internal</b>.
 */
package io.balsa.cap.gossip;
