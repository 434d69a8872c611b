package io.balsa.simulation;

import io.balsa.raft.port.StateMachine;

/** A state machine that is on the disk of its server, so it outlives the process. It checks itself against the {@link Ledger}. */
interface StoredMachine extends StateMachine {
    /** The state machine for the node of a process.  */
    StateMachine onDisk(SimulatedNode node, SimulatedDisk disk, SimulatedDisk.Faults faults);
}
