/** Encodes the requests of clients and the state of a node, for both ends of a connection. */
package io.balsa.cap.internal.protocol;
