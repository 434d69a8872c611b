package io.balsa.simulation.internal.machines;

/** A disk without faults. */
enum NoFaults implements SimulatedDisk.Faults {
    INSTANCE;

    @Override
    public void beforeOperation(String operation) {}

    @Override
    public void afterOperation(String operation) {}
}
