package io.balsa.statemachine.internal.machine;

import io.balsa.statemachine.CoordinationStateMachine;
import java.util.function.Function;

/**
 * Gives the simulator the engine behind a {@link CoordinationStateMachine}. The static initializer of that class
 * installs the function, so it is there before any instance exists.
 */
public final class CoordinationMachineAccess {
    private static volatile Function<CoordinationStateMachine, CoordinationMachine> engine;

    private CoordinationMachineAccess() {}

    /** Only {@link CoordinationStateMachine} calls this. */
    public static void install(Function<CoordinationStateMachine, CoordinationMachine> newEngine) {
        engine = newEngine;
    }

    public static CoordinationMachine engine(CoordinationStateMachine machine) {
        return engine.apply(machine);
    }
}
