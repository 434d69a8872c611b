package io.balsa.cap.map.registry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("full")
class ServiceTableRandomTest {
    private static final int SEEDS = Integer.getInteger("cap.seeds", 200);

    @Test
    void listsAllThatLiveAndNothingElseAfterEachHeal() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(SimulatedRegistry.violation(seed)).isEmpty();
        }
    }

    @Test
    void instancesThatMayBeSilentForLongerEndLaterAndStayGone() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(SimulatedRegistry.violation(seed, 4)).isEmpty();
        }
    }
}
