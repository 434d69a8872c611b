/**
 * Knows whether a node is new, ready or stopped, and starts and stops its tasks together. Begin with {@code NodeLife}.
 */
package io.balsa.raft.internal.node.lifecycle;
