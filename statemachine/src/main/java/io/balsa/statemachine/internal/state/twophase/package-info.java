/**
 * This group's share of a two-phase commit over several groups. Begin with {@code PartExecutor}. {@code PreparedParts}
 * locks what is prepared, and {@code LockedReads} delays the reads of it. Not exported.
 */
package io.balsa.statemachine.internal.state.twophase;
