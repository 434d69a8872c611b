package io.balsa.raft.internal.group.agreement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SealBudgetTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** A snapshot that takes the budget of one second, with its overhead. */
    private static final long BYTES_OF_A_SECOND = 256_000 - (32 << 10);

    private final SealBudget budget = new SealBudget();

    @Test
    void theGroupsOfAHostTakeTurnsAtItsRate() {
        List<Long> turns = IntStream.range(0, 4)
                .mapToObj(_ -> budget.book(256_000 + BYTES_OF_A_SECOND, -SECOND) / 1_000_000)
                .toList();

        assertThat(turns).containsExactly(-1_000L, 1_000L, 3_000L, 5_000L);
    }

    @Test
    void theSealsOfOtherHostsCountButRunUpNoEndlessDebt() {
        budget.charge(BYTES_OF_A_SECOND, 0);
        assertThat(budget.book(BYTES_OF_A_SECOND, 0)).isEqualTo(SECOND);

        IntStream.range(0, 10_000).forEach(_ -> budget.charge(BYTES_OF_A_SECOND, 0));

        assertThat(budget.book(0, 0)).isEqualTo(300 * SECOND);
    }

    @Test
    void anEmptyStateIsNotFreeAndIdleTimeIsNotSavedUp() {
        budget.book(0, 0);

        assertThat(budget.book(0, 100 * SECOND)).isEqualTo(100 * SECOND);
        assertThat(budget.book(0, 100 * SECOND) - 100 * SECOND).isEqualTo(TimeUnit.MILLISECONDS.toNanos(128));
    }
}
