package io.balsa.simulation.internal.cluster;

import io.balsa.raft.port.StateMachine;
import io.balsa.simulation.internal.machines.SimulatedDisk;

/** A state machine that is on the disk of its server, so it outlives the process. It checks itself against the {@link Ledger}. */
public interface StoredMachine extends StateMachine {
    /** The state machine for the node of a process.  */
    StateMachine onDisk(SimulatedNode node, SimulatedDisk disk, SimulatedDisk.Faults faults);
}
