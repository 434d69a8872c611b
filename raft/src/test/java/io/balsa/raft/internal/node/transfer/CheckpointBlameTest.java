package io.balsa.raft.internal.node.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.core.NodeId;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckpointBlameTest {
    private long nowNanos;

    /** A letter is a rejection of that sender, a plus an accepted checkpoint, and a dot five minutes. */
    @ParameterizedTest
    @CsvSource({"a,''", "aa,a", "aba,''", "a+a,''", "aabb.b,a", "aabb..b,ab", "aa+bb,ab"})
    void twoRejectionsInARowBlameOneSenderAtATime(String events, String expected) {
        CheckpointBlame blame = new CheckpointBlame(() -> nowNanos);
        StringBuilder blamed = new StringBuilder();
        events.chars().mapToObj(Character::toString).forEach(event -> {
            switch (event) {
                case "+" -> blame.accepted();
                case "." -> nowNanos += Duration.ofMinutes(5).toNanos();
                default -> blamed.append(blame.rejected(NodeId.of(event)) ? event : "");
            }
        });
        assertThat(blamed).hasToString(expected);
    }
}
