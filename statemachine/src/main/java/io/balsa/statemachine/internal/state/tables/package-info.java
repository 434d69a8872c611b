/**
 * What the tables of all subjects share: limits and their checks, heap estimates, and the reads that wait for a change.
 * Begin with {@code StateTable}, which a snapshot reads while entries change it. Not exported.
 */
package io.balsa.statemachine.internal.state.tables;
