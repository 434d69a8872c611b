package io.balsa.testrules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdleCpusTest {
    private static final String NO_TICKS = "0 0 0 0 0 0 0 0 0 0";

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "tests that wait,             20 0 10 170 0 0 0 0 0 0,   2,  true",
        "one thread computes,         100 0 10 90 0 0 0 0 0 0,   2,  true",
        "tests that compute,          150 0 30 20 0 0 0 0 0 0,   2,  false",
        "work of a low priority,      20 170 10 0 0 0 0 0 0 0,   2,  true",
        "a slow disk,                 20 0 10 20 150 0 0 0 0 0,  2,  false",
        "a busy hypervisor,           20 0 10 20 0 0 0 150 0 0,  2,  false",
        "a container at its quota,    200 0 0 1400 0 0 0 0 0 0,  16, false",
        "a kernel that counts nothing, 0 0 0 0 0 0 0 0 0 0,      2,  false"
    })
    void onlyUnusedTimeOfTwoUsableCpusIsIdle(String situation, String ticks, int seenCpus, boolean isIdle) {
        assertThat(IdleCpus.wereIdle(stat(NO_TICKS, seenCpus), stat(ticks, seenCpus), 2))
                .as(situation)
                .isEqualTo(isIdle);
    }

    @Test
    void otherSystemsAreNeverIdle() {
        assertThat(IdleCpus.wereIdle(List.of(), List.of(), 2)).isFalse();
    }

    private static List<String> stat(String ticks, int cpus) {
        List<String> lines = new ArrayList<>(List.of("cpu  " + ticks));
        for (int cpu = 0; cpu < cpus; cpu++) {
            lines.add("cpu" + cpu + " " + NO_TICKS);
        }
        lines.add("ctxt 1");
        return lines;
    }
}
