/** How maps spread between nodes: compression, limits, and the number of copies. */
package io.balsa.cap.gossip;
