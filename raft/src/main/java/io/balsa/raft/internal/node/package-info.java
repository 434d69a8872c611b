/**
 * The parts of a server that need no access to its requests in flight. The driver and the applier are private to {@link
 * io.balsa.raft.node}; begin there.
 *
 * <p>{@link Recovery} opens what a node has stored, and {@link StoppedReplay} rebuilds the state of a stopped one.
 * Below this package are the {@code handoff} between threads, the state machine's {@code gate}, {@code durability},
 * {@code membership} and snapshot {@code transfer}.
 */
package io.balsa.raft.internal.node;
