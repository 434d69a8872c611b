package io.balsa.raft.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.port.MemoryBudget.Use;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
    private static final long MIB = 1 << 20;

    private final MemoryShare share = MemoryBudget.ofHeap(256 * MIB).share(Use.RESPONSES);

    @ParameterizedTest
    @ValueSource(longs = {256, 512, 1024, 16 << 10})
    void allSharesTogetherLeaveATenthOfTheHeapWhateverTheLimitOfTheState(long mebibytes) {
        long heap = mebibytes * MIB;
        for (long state : new long[] {MIB, heap / 3, heap * 2 / 5, heap / 2}) {
            MemoryBudget budget = new MemoryBudget(heap, heap, state);

            long sum = Arrays.stream(Use.values())
                    .filter(use -> use != Use.MAPS)
                    .mapToLong(use -> budget.share(use).limitBytes())
                    .sum();

            assertThat(sum).as("state of %d bytes", state).isLessThanOrEqualTo(heap / 10 * 9);
        }
    }

    @Test
    void littleDirectMemoryLowersTheSharesOfTheNetwork() {
        MemoryBudget budget = new MemoryBudget(4096 * MIB, 64 * MIB, MIB);

        for (Use use : new Use[] {Use.REQUESTS, Use.RESPONSES, Use.CONNECTIONS}) {
            assertThat(budget.share(use).limitBytes()).isEqualTo(8 * MIB);
        }
    }

    @Test
    void aChargeBeyondTheLimitIsRejectedUnlessItIsTheOnlyOne() {
        assertThat(share.tryCharge(17 * MIB)).isTrue();
        assertThat(share.tryCharge(1)).isFalse();
        share.release(17 * MIB);

        assertThat(share.tryCharge(10 * MIB)).isTrue();
        assertThat(share.tryCharge(7 * MIB)).isFalse();
        assertThat(share.tryCharge(6 * MIB)).isTrue();
        assertThat(share.usedBytes()).isEqualTo(16 * MIB);
        assertThat(share.exhausted()).contains("responses (16.0 MiB)", "a retry can succeed", "-Xmx");
    }

    @Test
    void waitersAreChargedInOrderAndACancelledOneHoldsUpNoOther() {
        share.charge(12 * MIB);
        CompletableFuture<Void> large = share.chargeWhenFree(10 * MIB);
        CompletableFuture<Void> small = share.chargeWhenFree(MIB);
        CompletableFuture<Void> last = share.chargeWhenFree(8 * MIB);
        assertThat(small).isNotDone();

        large.cancel(false);
        assertThat(small).isCompleted();
        assertThat(last).isNotDone();

        share.release(12 * MIB);
        assertThat(last).isCompleted();
        assertThat(share.usedBytes()).isEqualTo(9 * MIB);
    }
}
