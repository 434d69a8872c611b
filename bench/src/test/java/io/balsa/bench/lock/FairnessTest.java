package io.balsa.bench.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("full")
class FairnessTest {
    @Test
    void sharesAreOfAllAcquisitions() {
        assertThat(Fairness.of(List.of(10L, 60L, 30L))).isEqualTo(new Fairness(0.1, 0.6));
        assertThat(Fairness.of(List.of(7L))).isEqualTo(new Fairness(1, 1));
    }
}
