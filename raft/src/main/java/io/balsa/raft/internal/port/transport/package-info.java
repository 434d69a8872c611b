/**
 * The interfaces through which a node reaches its peers, and learns who they are. Begin with {@code Transport}.
 */
package io.balsa.raft.internal.port.transport;
