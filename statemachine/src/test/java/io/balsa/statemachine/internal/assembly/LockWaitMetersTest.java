package io.balsa.statemachine.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.statemachine.internal.proto.LockState;
import io.balsa.statemachine.internal.proto.LockWaiter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which waits for locks become time series. */
class LockWaitMetersTest {
    private static final long NOW_MILLIS = 10_000_000;

    @Test
    void theStandbysOfElectionsHideNoOtherWait() {
        assertThat(shown(3600, 3600, 3600, 3600, 3600, 700, 2)).containsExactly(3600, 3600, 3600, 3600, 3600, 700, 2);
    }

    @Test
    void showsOnlyFiveBriefWaitsOfAtLeastASecond() {
        assertThat(shown(60, 59, 5, 4, 3, 2, 1)).containsExactly(60, 59, 5, 4, 3, 2);
        assertThat(shown(1, 0)).containsExactly(1);
    }

    private static List<Integer> shown(int... waitedSeconds) {
        List<LockState> locks = IntStream.of(waitedSeconds)
                .mapToObj(seconds -> LockState.newBuilder()
                        .setName(Integer.toString(seconds))
                        .setNowMillis(NOW_MILLIS)
                        .addWaiters(LockWaiter.newBuilder().setSinceMillis(NOW_MILLIS - seconds * 1000L))
                        .build())
                .toList();
        return LockWaitMeters.shown(locks)
                .map(lock -> Integer.valueOf(lock.getName()))
                .toList();
    }
}
