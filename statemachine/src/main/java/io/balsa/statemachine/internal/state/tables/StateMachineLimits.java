package io.balsa.statemachine.internal.state.tables;

import io.balsa.raft.internal.core.Invariant;
import io.balsa.statemachine.internal.state.StateLimit;
import java.util.Arrays;

/** The limits that one state machine applies: the values of {@link StateLimit}, except in tests and benchmarks. */
public final class StateMachineLimits {
    public static final StateMachineLimits DEFAULT = new StateMachineLimits(
            Arrays.stream(StateLimit.values()).mapToLong(StateLimit::value).toArray());

    /** A chunk is smaller than other responses, since it has no reason to hold up the connection. */
    private static final int CHUNKS_PER_RESPONSE = 3;

    /** By ordinal, since each command looks up several. */
    private final long[] values;

    private StateMachineLimits(long[] values) {
        this.values = values;
    }

    @SuppressWarnings("EnumOrdinal")
    public long of(StateLimit limit) {
        return values[limit.ordinal()];
    }

    public long maxChunkBytes() {
        return of(StateLimit.ANSWER_BYTES) / CHUNKS_PER_RESPONSE;
    }

    /** The same limits with another value for one of them. */
    @SuppressWarnings("EnumOrdinal")
    public StateMachineLimits with(StateLimit limit, long value) {
        Invariant.check(value > 0, "a limit is positive");
        long[] changed = values.clone();
        changed[limit.ordinal()] = value;
        return new StateMachineLimits(changed);
    }
}
