/**
 * The virtual time, random numbers and trace of a run. Begin with {@code World}.
 */
package io.balsa.simulation.internal.world;
