/**
 * The failures of a request, which say whether it took effect, and {@link io.balsa.raft.client.RaftClient}, which finds
 * the leader and retries a request where that is safe.
 */
package io.balsa.raft.client;
