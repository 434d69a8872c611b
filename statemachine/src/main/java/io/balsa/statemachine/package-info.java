/**
 * The replicated state: sessions, locks, services, keys, counters and barriers, as one deterministic state machine. It
 * uses no clock, no random numbers and no threads, so equal log entries give equal states on all servers. Begin with
 * {@link io.balsa.statemachine.CoordinationStateMachine}, which an application can run in a group, then {@code
 * CommandExecutor}.
 *
 * <p>Each subject has a package below {@code internal.state}. This package has what spans them all: the dispatch of
 * commands and queries, {@code Expiry}, and snapshots of the whole.
 */
package io.balsa.statemachine;
