package io.balsa.cap.internal.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.CapKey;
import io.balsa.cap.CapOptions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IneffectiveOptionsTest {
    /** A setting has the whole key, or its suffix. */
    private static List<String> warnings(String settings) {
        Map<String, String> texts = new HashMap<>();
        for (String setting : settings.split(" ", -1)) {
            String[] parts = setting.split("=", 2);
            String key = Arrays.stream(CapKey.values())
                    .map(CapKey::path)
                    .filter(path -> path.endsWith("." + parts[0]))
                    .findFirst()
                    .orElse(parts[0]);
            texts.put(key, parts[1]);
        }
        return IneffectiveOptions.warnings(CapOptions.read(texts), texts.keySet());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    level=weak write_consistency=one | write_consistency: one affects only maps
                    cap.maps.m=ap write_consistency=quorum | write_consistency: quorum does not apply
                    strategy=ca cap.services.s=ap write_consistency=all | write_consistency: all does not apply
                    level=weak read_consistency=one | read_consistency: one affects only maps
                    cap.maps.m=ap read_consistency=quorum | read_consistency: quorum does not apply
                    level=eventual read_consistency=all | read_consistency: all applies only to strong reads
                    strategy=ap read_consistency=quorum | read_consistency: quorum applies to maps, but not
                    degradation_threshold=1 | degradation_threshold: 1
                    rate_limit.strategy=leaky_bucket | rate_limit.strategy has no effect
                    rate_limit.strategy=sliding_window requests_per_second=100 burst_size=9 | requests_per_second
                    rate_limit.strategy=sliding_window client_requests_per_second=100 client_burst_size=9 | client_requests_per_second
                    auto_recovery=false | auto_recovery: false
                    strategy=ap auto_recovery=false | auto_recovery: false
                    recovery_strategy=state_transfer | recovery_strategy: state_transfer
                    cap.services.s=ap data_merge_strategy=version_vector | data_merge_strategy
                    data_synchronization.strategy=full | data_sync_strategy
                    compression.enabled=true | data_sync_strategy or data_synchronization
                    strategy=ap data_synchronization.strategy=snapshot batch_size=5 | batch_size
                    strategy=ap algorithm=lz4 | compression.algorithm
                    """)
    void anOptionWithoutItsEffectIsNamed(String settings, String warning) {
        assertThat(warnings(settings)).singleElement().asString().startsWith(warning);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "strategy=ca",
                "cap.maps.m=ap level=weak",
                "write_consistency=all read_consistency=all",
                "strategy=ap write_consistency=quorum read_consistency=one",
                "auto_degradation=false degradation_threshold=1",
                "rate_limit.strategy=sliding_window requests_per_second=105",
                "rate_limit.strategy=leaky_bucket requests_per_second=0",
                "cap.maps.m=ap recovery_strategy=state_transfer data_merge_strategy=version_vector batch_size=5",
                "compression.enabled=false algorithm=lz4"
            })
    void effectiveAndDisabledOptionsRaiseNoWarning(String settings) {
        assertThat(warnings(settings)).isEmpty();
    }
}
