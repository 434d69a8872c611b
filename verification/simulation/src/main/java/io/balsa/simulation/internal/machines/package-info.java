/**
 * What a simulated machine consists of: its disk with the storages on it, its clock, its threads and the ends of its
 * connections. Begin with {@code SimulatedDisk} and {@code VirtualDuty}.
 */
package io.balsa.simulation.internal.machines;
