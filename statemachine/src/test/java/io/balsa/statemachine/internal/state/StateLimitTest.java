package io.balsa.statemachine.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class StateLimitTest {
    /** Servers of different versions work in one cluster: with other values, one would refuse what another executes. */
    @Test
    void valuesAreThoseOfTheReleasedVersions() {
        assertThat(Arrays.stream(StateLimit.values()).collect(Collectors.toMap(StateLimit::name, StateLimit::value)))
                .hasSize(51)
                .containsEntry("SHORTEST_TTL_MILLIS", 100L)
                .containsEntry("ENDED_AT_ONCE", 10_000L)
                .containsEntry("LONGEST_TTL_MILLIS", 86_400_000L)
                .containsEntry("LONGEST_WAIT_MILLIS", 86_400_000L)
                .containsEntry("LONGEST_LIFETIME_MILLIS", 31_622_400_000L)
                .containsEntry("NAME_BYTES", 512L)
                .containsEntry("KEY_BYTES", 2048L)
                .containsEntry("VALUE_BYTES", 1_048_576L)
                .containsEntry("INSTANCE_BYTES", 65_536L)
                .containsEntry("HOLDER_DATA_BYTES", 1_024L)
                .containsEntry("PERMITS", 1_000_000L)
                .containsEntry("BARRIER_PARTIES", 10_000L)
                .containsEntry("TRANSACTION_CONDITIONS", 1_000L)
                .containsEntry("TRANSACTION_ACTIONS", 1_000L)
                .containsEntry("TRANSACTION_BYTES", 1_051_648L)
                .containsEntry("TRANSACTION_LISTS", 100L)
                .containsEntry("TRANSACTION_LISTED_KEYS", 10_000L)
                .containsEntry("PARTS_FINISHED_AT_ONCE", 1_000L)
                .containsEntry("PREPARED_PARTS", 10_000L)
                .containsEntry("PREPARED_BYTES", 67_108_864L)
                .containsEntry("DECISIONS", 100_000L)
                .containsEntry("PARTICIPANTS", 100L)
                .containsEntry("SESSIONS", 1_000_000L)
                .containsEntry("SESSION_RESULTS", 1_024L)
                .containsEntry("PIPELINED_SESSION_RESULTS", 8_192L)
                .containsEntry("SESSION_RESULT_BYTES", 4_194_304L)
                .containsEntry("ALL_RESULT_BYTES", 268_435_456L)
                .containsEntry("LOCKS", 1_000_000L)
                .containsEntry("HOLDS", 1_000_000L)
                .containsEntry("HOLDERS_PER_LOCK", 10_000L)
                .containsEntry("WAITERS_PER_LOCK", 10_000L)
                .containsEntry("WAITERS", 1_000_000L)
                .containsEntry("HOLDERS_AND_WAITERS", 2_000_000L)
                .containsEntry("ALL_HOLDER_DATA_BYTES", 268_435_456L)
                .containsEntry("INSTANCES", 100_000L)
                .containsEntry("ALL_INSTANCE_BYTES", 268_435_456L)
                .containsEntry("EVENTS", 10_000L)
                .containsEntry("EVENT_BYTES", 16_777_216L)
                .containsEntry("KEYS", 1_000_000L)
                .containsEntry("KEY_VALUE_BYTES", 536_870_912L)
                .containsEntry("SESSION_KEYS", 10_000L)
                .containsEntry("KEYS_DELETED_AT_ONCE", 10_000L)
                .containsEntry("COUNTERS", 1_000_000L)
                .containsEntry("BARRIERS", 100_000L)
                .containsEntry("BARRIER_ARRIVALS", 1_000_000L)
                .containsEntry("ACCESS_BYTES", 2_097_152L)
                .containsEntry("KEY_CHANGES", 100_000L)
                .containsEntry("KEY_CHANGE_BYTES", 33_554_432L)
                .containsEntry("KEYS_COUNTED_AT_ONCE", 50_000L)
                .containsEntry("PARKED_READS", 100_000L)
                .containsEntry("ANSWER_BYTES", 3_145_728L);
    }
}
