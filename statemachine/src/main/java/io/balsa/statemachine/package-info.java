/**
 * The replicated state: sessions, locks, services, keys, counters and barriers, as one deterministic state machine. It
 * uses no clock, no random numbers and no threads, so equal log entries give equal states on all servers. Begin with
 * {@link io.balsa.statemachine.CoordinationStateMachine}, then {@code CommandExecutor}; the limits are in
 * {@link io.balsa.statemachine.StateLimit}.
 *
 * <p>Each subject has a package below {@code state}. This package has what spans them all: the dispatch of commands and
 * queries, {@code Expiry}, and snapshots of the whole. The subjects use nothing of it but the constants in
 * {@code StateLimit} and {@code FormatVersions}.
 *
 * <p><b>Internal.</b> Use only {@code CoordinationStateMachine}, to run it in a group. The rest may change in any
 * release.
 */
package io.balsa.statemachine;
