/**
 * The inside of a {@link io.balsa.raft.client.RaftClient}, for Balsa's own modules. One {@link Loop} owns all state, so
 * nothing here has a lock.
 *
 * <p>Start at {@link Dispatcher}. A {@code Call} tries one server after another, and a {@link CommandWindow} keeps the
 * commands of a session in order.
 */
package io.balsa.raft.internal.client.engine;

import io.balsa.raft.internal.client.loop.Loop;
