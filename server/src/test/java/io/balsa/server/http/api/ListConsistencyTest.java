package io.balsa.server.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cap.CapManager;
import io.balsa.cap.CapOptions;
import io.balsa.cap.EmbeddedCapNode;
import io.balsa.raft.port.ReadConsistency;
import io.balsa.server.support.OneNode;
import io.balsa.statemachine.node.CoordinationNode;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListConsistencyTest {
    @ParameterizedTest
    @CsvSource({
        "cap.strategy,          cp,       LINEARIZABLE, LINEARIZABLE",
        "cap.strategy,          ap,       LOCAL,        LOCAL",
        "cap.services.cache-,   ap,       LINEARIZABLE, LOCAL",
        "cap.services.other-,   ap,       LINEARIZABLE, LINEARIZABLE",
        "cap.consistency.level, weak,     SESSION,      SESSION",
        "cap.consistency.level, eventual, LOCAL,        LOCAL"
    })
    void followsTheConfiguration(String key, String value, ReadConsistency ofKeys, ReadConsistency ofService) {
        try (CoordinationNode node = OneNode.builder().start()) {
            CapManager cap = EmbeddedCapNode.watch(node, CapOptions.read(Map.of(key, value)), Optional.empty());
            try (cap) {
                assertThat(ListConsistency.ofKeys(node)).isEqualTo(ofKeys);
                assertThat(ListConsistency.ofService(node, "cache-1")).isEqualTo(ofService);
            }
        }
    }

    @Test
    void aDegradedReplicaListsItsOwnState() {
        CapOptions options =
                CapOptions.read(Map.of("cap.availability.degradation.degradation_strategy", "read_replica"));
        try (CoordinationNode node = OneNode.builder().start();
                CapManager cap = EmbeddedCapNode.watch(node, options, Optional.empty())) {
            cap.degrade();
            await().until(() -> ListConsistency.ofKeys(node) == ReadConsistency.LOCAL);
        }
    }
}
