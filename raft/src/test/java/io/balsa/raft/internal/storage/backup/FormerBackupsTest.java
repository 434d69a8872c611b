package io.balsa.raft.internal.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.core.NodeId;
import io.balsa.raft.internal.core.SnapshotMetadata;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormerBackupsTest {
    private static final Configuration MEMBERS = Configuration.of(List.of(NodeId.of("n1")));
    private static final SnapshotMetadata FORMER = new SnapshotMetadata(100, 3, 5_000, MEMBERS);

    @ParameterizedTest
    @CsvSource({
        "100, 3, 5000, true",
        "101, 3, 5000, true",
        "900000000, 700, 604800000, true",
        "99, 3, 9000, false",
        "200, 2, 9000, false",
        "200, 4, 4999, false",
        "100, 4, 5000, false",
        "100, 3, 5001, false"
    })
    void aLogThatHasGoneBackInAnyRespectIsAnother(long index, long term, long timeMillis, boolean continues) {
        assertThat(FormerBackups.mayContinue(FORMER, new SnapshotMetadata(index, term, timeMillis, MEMBERS)))
                .isEqualTo(continues);
    }

    @Test
    void eachRestoreBeginsAnotherGeneration() {
        long nowMicros = 1_800_000_000_000_000L;
        SnapshotMetadata first = GenerationStart.after(FORMER, MEMBERS, nowMicros, 1);
        SnapshotMetadata second = GenerationStart.after(FORMER, MEMBERS, nowMicros + 1_000_000, 1);
        assertThat(FormerBackups.mayContinue(FORMER, first)).isFalse();
        assertThat(FormerBackups.mayContinue(first, second)).isFalse();
        assertThat(FormerBackups.mayContinue(FORMER, GenerationStart.after(FORMER, MEMBERS, 0, 1)))
                .isFalse();
    }
}
