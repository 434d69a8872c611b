/** Reaches the maps, the services and the mode of a node from another process. */
package io.balsa.cap.internal.client;
