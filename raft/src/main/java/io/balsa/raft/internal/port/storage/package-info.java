/**
 * The interfaces through which a node keeps its log, its term and vote, and its snapshots. Each states what must be
 * durable, and when. Begin with {@code LogStorage}.
 */
package io.balsa.raft.internal.port.storage;
