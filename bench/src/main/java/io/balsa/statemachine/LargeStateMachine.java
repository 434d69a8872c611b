package io.balsa.statemachine;

import io.balsa.statemachine.internal.state.StateLimit;
import io.balsa.statemachine.internal.state.tables.StateMachineLimits;

/**
 * Makes state machines with higher limits than a cluster has, to measure how they grow.
 *
 * <p>It is in this package because nothing but tests and benchmarks may set limits.
 */
public final class LargeStateMachine {
    private static final long BYTES = 4L << 30;

    private LargeStateMachine() {}

    /**
     * Makes an empty state machine.
     *
     * @param objects how many locks, service instances and keys it takes, each
     */
    public static CoordinationStateMachine empty(int objects) {
        return new CoordinationStateMachine(StateMachineLimits.DEFAULT
                .with(StateLimit.LOCKS, objects)
                .with(StateLimit.INSTANCES, objects)
                .with(StateLimit.ALL_INSTANCE_BYTES, BYTES)
                .with(StateLimit.KEYS, objects)
                .with(StateLimit.KEY_VALUE_BYTES, BYTES));
    }
}
