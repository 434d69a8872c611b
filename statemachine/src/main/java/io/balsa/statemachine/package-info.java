/**
 * The replicated state: sessions, locks, services, keys, counters and barriers, as one deterministic state machine. It uses no
 * clock, no random numbers and no threads, so equal log entries give equal states on all servers. Begin with {@link
 * io.balsa.statemachine.CoordinationStateMachine}, then {@code CommandExecutor} and {@code LockTable}; the limits are in {@link
 * io.balsa.statemachine.StateLimit}.
 *
 * <p><b>Internal.</b> Released types keep working, but new code should use only {@code CoordinationStateMachine}, to
 * run it in a group.
 */
package io.balsa.statemachine;
