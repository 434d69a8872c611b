/**
 * The replicated state: sessions, locks, services, keys, counters and barriers, as one deterministic state machine. It
 * uses no clock, no random numbers and no threads, so equal log entries give equal states on all servers. An
 * application can run a {@link io.balsa.statemachine.CoordinationStateMachine} in a group.
 */
package io.balsa.statemachine;
