package io.balsa.statemachine.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.proto.BarrierArrived;
import io.balsa.statemachine.internal.proto.BarrierLeft;
import io.balsa.statemachine.internal.proto.CounterUpdated;
import io.balsa.statemachine.internal.proto.Error;
import io.balsa.statemachine.internal.proto.LockGranted;
import io.balsa.statemachine.internal.proto.LockQueued;
import io.balsa.statemachine.internal.proto.Result;

/** Reads results in tests. Fails if a result has another type. */
public final class TestResults {
    private TestResults() {}

    public static LockGranted granted(Result result) {
        assertThat(result.hasLockGranted()).as("granted, not %s", result).isTrue();
        return result.getLockGranted();
    }

    public static long token(Result result) {
        return granted(result).getToken();
    }

    public static LockQueued queued(Result result) {
        assertThat(result.hasLockQueued()).as("queued, not %s", result).isTrue();
        return result.getLockQueued();
    }

    public static int released(Result result) {
        assertThat(result.hasLockReleased()).as("released, not %s", result).isTrue();
        return result.getLockReleased().getRemainingCount();
    }

    public static CounterUpdated counted(Result result) {
        assertThat(result.hasCounterUpdated()).as("a counter, not %s", result).isTrue();
        return result.getCounterUpdated();
    }

    public static BarrierArrived arrived(Result result) {
        assertThat(result.hasBarrierArrived()).as("arrived, not %s", result).isTrue();
        return result.getBarrierArrived();
    }

    public static BarrierLeft left(Result result) {
        assertThat(result.hasBarrierLeft()).as("left, not %s", result).isTrue();
        return result.getBarrierLeft();
    }

    public static Error.Code error(Result result) {
        assertThat(result.hasError()).as("an error, not %s", result).isTrue();
        return result.getError().getCode();
    }

    /** Each of these commands was refused for this reason. */
    public static void assertAllRefused(Error.Code reason, Result... results) {
        assertThat(results).allSatisfy(result -> assertThat(error(result)).isEqualTo(reason));
    }
}
