package io.balsa.raft.internal.base.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedLimitTest {
    private static final int MIB = 1 << 20;

    private static int fill(SharedLimit.Account account) {
        int charges = 0;
        while (account.charge(MIB)) {
            charges++;
        }
        account.release(MIB);
        return charges;
    }

    @Test
    void eachGroupThatHangsLeavesCapacityUntilTheReserveIsUsed() {
        SharedLimit limit = new SharedLimit(16 * MIB);
        List<SharedLimit.Account> groups =
                Stream.generate(limit::newAccount).limit(9).toList();

        assertThat(groups.stream().map(SharedLimitTest::fill)).containsExactly(6, 3, 2, 1, 1, 1, 1, 1, 0);

        groups.get(0).release(6 * MIB);
        assertThat(fill(groups.get(8))).isEqualTo(1);
    }
}
