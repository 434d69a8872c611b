package io.balsa.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.MemoryBudget;
import io.balsa.raft.internal.port.MemoryShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AllowanceTest {
    private static final long MIB = 1 << 20;

    private final MemoryShare share = MemoryBudget.ofHeap(256 * MIB).share(MemoryBudget.Use.RESPONSES);
    private final Allowance allowance = new Allowance(share, 8 * MIB, "tests");

    @Test
    void largeReservationsWaitInTurnAndSmallOnesPassThem() {
        Allowance.Hold first = allowance.reserve(5 * MIB);
        Allowance.Hold second = allowance.reserve(5 * MIB);
        Allowance.Hold third = allowance.reserve(MIB);
        assertThat(second.granted()).isNotDone();
        assertThat(third.granted()).isNotDone();
        assertThat(allowance.tryReserve(MIB)).isEmpty();
        assertThat(allowance.tryReserve(Allowance.SMALL_BYTES)).isPresent();
        assertThat(allowance.isContended()).isTrue();
        first.release();
        assertThat(second.granted()).isCompleted();
        assertThat(third.granted()).isCompleted();
        assertThat(allowance.isContended()).isFalse();
    }

    @Test
    void waitsWhileTheClientPortUsesTheShare() {
        share.charge(share.limitBytes());
        Allowance.Hold givenUp = allowance.reserve(MIB);
        Allowance.Hold waiting = allowance.reserve(MIB);
        assertThat(waiting.granted()).isNotDone();
        givenUp.release();
        share.release(share.limitBytes());
        assertThat(givenUp.granted()).isCancelled();
        assertThat(waiting.granted()).isCompleted();
        assertThat(share.usedBytes()).isEqualTo(MIB);
    }

    @Test
    void noOrderOfCallsExceedsTheLimitOrLeaks() {
        long seed = 41;
        Random random = new Random(seed);
        List<Allowance.Hold> holds = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            if (holds.size() < 200 && random.nextInt(5) < 3) {
                holds.add(allowance.reserve(1 + random.nextInt(random.nextInt(20) == 0 ? 12 << 20 : 128 << 10)));
            } else if (!holds.isEmpty()) {
                Allowance.Hold hold = holds.remove(random.nextInt(holds.size()));
                hold.release();
                hold.release();
            }
            assertThat(share.usedBytes()).as("seed %d", seed).isLessThanOrEqualTo(allowance.limitBytes());
        }
        holds.forEach(Allowance.Hold::release);
        assertThat(share.usedBytes()).isZero();
        assertThat(allowance.isContended()).isFalse();
    }
}
