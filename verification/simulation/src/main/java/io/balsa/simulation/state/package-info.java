/**
 * Tries the state of an application on simulated clusters with all their faults. Begin with {@link io.balsa.simulation.state.StateSimulation}.
 *
 * <p>{@code CopyCheck} needs no cluster: it applies random commands to several copies. {@code StateWorkload} is what clients do on a simulated
 * cluster, beside a copy that judges their answers.
 */
package io.balsa.simulation.state;
