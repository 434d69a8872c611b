package io.balsa.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CallSitesTest {
    @Test
    void samplesEveryCallUpToTheLimitOfEachSecond() {
        CallSites sites = new CallSites();
        for (int call = 0; call < CallSites.MAX_PER_SECOND; call++) {
            assertThat(sites.sample(call)).isPresent();
        }
        assertThat(sites.sample(TimeUnit.MILLISECONDS.toNanos(999))).isEmpty();
        assertThat(sites.sample(TimeUnit.SECONDS.toNanos(1))).isPresent();
    }
}
