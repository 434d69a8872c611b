package io.balsa.cap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cap.gossip.Compression;
import io.balsa.cap.gossip.core.MergeStrategy;
import io.balsa.cap.gossip.core.Synchronization;
import io.balsa.cap.internal.gossip.MemoryNetwork;
import io.balsa.cap.map.EventualMap;
import io.balsa.cap.map.EventualMapOptions;
import io.balsa.cap.map.EventualMaps;
import io.balsa.cap.map.ValueFormat;
import io.balsa.raft.client.NotAppliedException;
import io.balsa.raft.core.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CapMapsTest {
    private static final NodeId NODE = NodeId.of("n1");

    @Test
    void mapsGetWhatTheOptionsSay() {
        CapOptions options = CapOptions.read(Map.of(
                "cap.partition_tolerance.partition_recovery.data_merge_strategy", "conflict_free",
                "cap.partition_tolerance.data_synchronization.strategy", "snapshot",
                "cap.partition_tolerance.data_synchronization.interval", "3s",
                "cap.partition_tolerance.data_synchronization.batch_size", "17",
                "cap.partition_tolerance.data_synchronization.compression.enabled", "true",
                "cap.partition_tolerance.data_synchronization.compression.algorithm", "lz4"));

        assertThat(CapMaps.optionsOf(options)).satisfies(map -> {
            assertThat(map.strategy()).isEqualTo(MergeStrategy.CONFLICT_FREE);
            assertThat(map.synchronization()).isEqualTo(Synchronization.SNAPSHOT);
            assertThat(map.intervalMillis()).isEqualTo(3_000);
            assertThat(map.maxItems()).isEqualTo(17);
        });
        assertThat(options.synchronization().compression()).isEqualTo(new Compression(Compression.Algorithm.LZ4, 0));
        assertThat(CapOptions.of(CapStrategy.AP).synchronization().compression())
                .isEqualTo(Compression.NONE);
    }

    @Test
    void onlyAvailableMapsAreOpened() {
        CapOptions options = CapOptions.read(Map.of("cap.maps.load-", "ap"));
        EventualMapOptions<String> usual = EventualMapOptions.of(ValueFormat.text());
        try (EventualMaps maps = new MemoryNetwork().startMaps(NODE, List.of(NODE))) {
            EventualMap<String> load = CapMaps.open(maps, options, "load-n1", usual);
            load.put("cpu", "7").join();

            assertThat(load.local("cpu")).contains("7");
            assertThatThrownBy(() -> CapMaps.open(maps, options, "balances", usual))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("the map 'balances' has the strategy cp")
                    .hasMessageContaining("set cap.maps.balances to ap");
        }
    }

    @Test
    void inAnAvailableClusterTheOptionsSayHowManyNodesAnswer() {
        CapOptions options = CapOptions.read(Map.of("cap.strategy", "ap", "cap.consistency.write_consistency", "all"));
        NodeId absent = NodeId.of("n2");
        try (EventualMaps maps = new MemoryNetwork().startMaps(NODE, List.of(NODE, absent))) {
            EventualMap<String> map = CapMaps.open(maps, options, "m", EventualMapOptions.of(ValueFormat.text()));

            assertThatThrownBy(() -> map.put("key", "value").join())
                    .hasCauseInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("n2 can't be reached");
            assertThat(map.get("key").join()).isEmpty();
        }
    }
}
