/**
 * What a state machine keeps so that the commands of a session take effect once and in order, for Balsa's own modules. The client's half is in
 * {@code io.balsa.raft.internal.client.engine}.
 */
package io.balsa.raft.internal.state.sessions;
