/** The versions of a map's entries, and the options that say how replicas merge and synchronize them. */
package io.balsa.cap.gossip.core;
