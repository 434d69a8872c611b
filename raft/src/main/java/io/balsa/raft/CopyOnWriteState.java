package io.balsa.raft;

import java.io.DataOutput;
import java.io.IOException;

/**
 * A {@link ReplicatedState} whose snapshot is written while commands go on. It suits
 * states of immutable values or persistent collections.
 */
public interface CopyOnWriteState extends ReplicatedState {
    /** The state as it was at one moment. */
    @FunctionalInterface
    interface View {
        /**
         * Like {@link ReplicatedState#writeState}. Called at most once, on another thread than {@link #apply}, and beside it. Only the trial of
         * {@link ReplicatedState#readState} may write a small view while commands wait.
         */
        void writeState(DataOutput output) throws IOException;
    }

    /** Returns a view that later commands do not change. Commands wait for this method, and it must not change the state. */
    View freeze();

    @Override
    default void writeState(DataOutput output) throws IOException {
        freeze().writeState(output);
    }
}
