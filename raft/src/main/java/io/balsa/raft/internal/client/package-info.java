/**
 * What all clients share: timers, the threads that complete the futures of applications, and the clock and network that
 * a test can replace. {@code engine} is the inside of {@link io.balsa.raft.client.RaftClient}; begin there with {@code
 * Call}, which has the attempts of one request.
 */
package io.balsa.raft.internal.client;
