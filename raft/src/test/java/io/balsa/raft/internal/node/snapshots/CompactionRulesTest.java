package io.balsa.raft.internal.node.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.node.CompactionPolicy;
import org.junit.jupiter.api.Test;

class CompactionRulesTest {
    private static final long MIB = 1 << 20;

    @Test
    void onlyDefaultLimitsWaitForAsManyBytesAsTheLastSnapshotHad() {
        long snapshotBytes = 1000 * MIB;
        assertThat(CompactionRules.isDue(CompactionPolicy.DEFAULT, snapshotBytes - 1, 5_000_000, snapshotBytes))
                .isFalse();
        assertThat(CompactionRules.isDue(CompactionPolicy.DEFAULT, 50 * MIB, 1_000_000, 50 * MIB))
                .isTrue();
        assertThat(CompactionRules.isDue(new CompactionPolicy(MIB, 1_000_000, 10_000), MIB, 1, snapshotBytes))
                .isTrue();
        assertThat(CompactionRules.isDue(new CompactionPolicy(64 * MIB, 10, 10_000), 1, 10, snapshotBytes))
                .isTrue();
    }
}
