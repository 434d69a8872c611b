/**
 * The checks of a run. {@code LockQueues}, {@code KeyTimelines} and {@code SessionTimes} compute from the log alone
 * what clients must see; begin with the first. {@code Votes}, {@code Members} and {@code EntryStamps} check rules of
 * Raft for the cluster's {@code Ledger}.
 */
package io.balsa.simulation.internal.checkers;
