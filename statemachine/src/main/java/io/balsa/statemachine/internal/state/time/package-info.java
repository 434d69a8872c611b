/**
 * The replicated clock, and the queue of deadlines of sessions, locks, waits and tokens. Begin with
 * {@code ReplicatedClock}. The root package's {@code Expiry} passes what is due to its table. Not exported.
 */
package io.balsa.statemachine.internal.state.time;
