/**
 * The log lines that only a server writes for its operator. Those of every node come from {@code
 * io.balsa.raft.internal.health}.
 */
package io.balsa.server.events;
