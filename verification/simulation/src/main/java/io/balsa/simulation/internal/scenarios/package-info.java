/**
 * Runs that follow a script instead of random faults alone, such as transfers between three clusters ({@code Bank}) and
 * repeated restores ({@code Generations}). {@code Simulator} starts them.
 */
package io.balsa.simulation.internal.scenarios;
