package io.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules that decide which figures are reported. */
class MethodTest {
    @ParameterizedTest
    @CsvSource({
        "10, 0, 0, true",
        "9, 0, 0, false",
        "11, -100, 0, false",
        "30, 30, 0, false",
        "30, 0, 0.5, false",
        "30, 5, 0.1, true"
    })
    void aWarmUpEndsWithAFlatRateAndIdleCompilers(int seconds, double growth, double compilerCpus, boolean flat) {
        List<Double> rates = IntStream.range(0, seconds)
                .mapToObj(second -> 1000 + growth * second)
                .toList();
        List<Double> compiled = IntStream.range(0, seconds)
                .mapToObj(second -> compilerCpus * second)
                .toList();

        assertThat(WarmUp.isFlat(rates, compiled)).isEqualTo(flat);
    }

    @ParameterizedTest
    @CsvSource({"0, ''", "19, max", "999, max p50 p90", "1000, max p50 p90 p99", "10000, max p50 p90 p99 p99.9"})
    void aPercentileNeedsTenSamplesAboveIt(int samples, String reported) {
        Histogram latencies = new Histogram(3);
        IntStream.range(0, samples).forEach(latencies::recordValue);

        assertThat(String.join(" ", LatencyProfiler.percentiles(latencies).keySet()))
                .isEqualTo(reported);
    }

    @Test
    void allocationIsReadFromAThreadDump() {
        String dump =
                """
                "main" #1 prio=5 os_prio=0 cpu=51.2ms elapsed=3.1s allocated=512B defined_classes=4 tid=0x7f nid=0x1a waiting
                "loop" #9 prio=5 os_prio=0 cpu=51.2ms elapsed=3.1s allocated=300M defined_classes=0 tid=0x8f nid=27 runnable
                "VM Thread" os_prio=0 cpu=1.0ms elapsed=3.1s tid=0x9f nid=0x1c runnable
                """;

        assertThat(ServerProfilers.allocatedBytes(dump)).isEqualTo(Map.of("0x1a", 512L, "27", 300L << 20));
    }
}
