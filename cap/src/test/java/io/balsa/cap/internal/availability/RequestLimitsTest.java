package io.balsa.cap.internal.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cap.availability.RateLimit;
import io.balsa.cap.availability.RateLimitOptions;
import io.balsa.cap.availability.RateLimitStrategy;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RequestLimitsTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private long nanos = 5 * SECOND;

    private RequestLimits limits(RateLimitStrategy strategy, RateLimit total, RateLimit perClient) {
        return new RequestLimits(
                new RateLimitOptions(strategy, Optional.ofNullable(total), Optional.ofNullable(perClient)),
                () -> nanos);
    }

    @ParameterizedTest
    @EnumSource(RateLimitStrategy.class)
    void asManyRequestsPassInTenSecondsAsTheRateSays(RateLimitStrategy strategy) {
        for (int rate : new int[] {50, 1_000, 33_333}) {
            for (long seed = 1; seed <= 5; seed++) {
                SplittableRandom random = new SplittableRandom(seed);
                RequestLimits limits = limits(strategy, RateLimit.of(rate), null);
                long end = nanos + 10 * SECOND;
                int passed = 0;
                // Three times as many come as may pass, at random moments.
                while (nanos < end) {
                    passed += limits.admit("any").isAdmitted() ? 1 : 0;
                    nanos += random.nextLong(2 * SECOND / (3L * rate));
                }
                assertThat(passed).as("%d in a second, seed %d", rate, seed).isBetween((int) (9.8 * rate), (int)
                        (10.2 * rate));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(RateLimitStrategy.class)
    void aRequestThatComesBackWhenItWasToldToPasses(RateLimitStrategy strategy) {
        for (long seed = 1; seed <= 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            RateLimit limit = new RateLimit(1 + random.nextInt(1_000), 1 + random.nextInt(100));
            RequestLimits limits = limits(strategy, limit, null);
            for (int i = 0; i < 2_000; i++) {
                Admission admission = limits.admit("any");
                if (!admission.isAdmitted()) {
                    assertThat(admission.waitNanos()).isPositive();
                    nanos += admission.waitNanos();
                    assertThat(limits.admit("any").isAdmitted())
                            .as("seed %d, %s, after %d ns", seed, limit, admission.waitNanos())
                            .isTrue();
                }
                nanos += random.nextLong(SECOND / 500);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(RateLimitStrategy.class)
    void aBurstIsAsLargeAsConfigured(RateLimitStrategy strategy) {
        RequestLimits limits = limits(strategy, new RateLimit(1_000, 20), null);
        int passed = 0;
        while (limits.admit("any").isAdmitted()) {
            passed++;
        }
        // The first one does not wait in a leaky bucket.
        assertThat(passed).isEqualTo(strategy == RateLimitStrategy.LEAKY_BUCKET ? 21 : 20);
    }

    @Test
    void afterAPauseOnlyASlidingWindowKeepsToTheRateAtOnce() {
        assertThat(passedInASecond(RateLimitStrategy.SLIDING_WINDOW)).isEqualTo(100);
        assertThat(passedInASecond(RateLimitStrategy.TOKEN_BUCKET)).isBetween(198, 200);
    }

    private int passedInASecond(RateLimitStrategy strategy) {
        RequestLimits limits = limits(strategy, new RateLimit(100, 100), null);
        nanos += 10 * SECOND;
        int passed = 0;
        for (long end = nanos + SECOND; nanos < end; nanos += SECOND / 1_000) {
            passed += limits.admit("any").isAdmitted() ? 1 : 0;
        }
        return passed;
    }

    @Test
    void aLeakyBucketServesInEqualIntervals() {
        RequestLimits limits = limits(RateLimitStrategy.LEAKY_BUCKET, new RateLimit(100, 3), null);

        for (long turn = 0; turn <= 3; turn++) {
            assertThat(limits.admit("any")).isEqualTo(new Admission(true, turn * SECOND / 100));
        }
        assertThat(limits.admit("any")).isEqualTo(new Admission(false, SECOND / 100));
    }

    @Test
    void aClientThatSendsTooMuchTakesNothingFromOthers() {
        RequestLimits limits = limits(RateLimitStrategy.TOKEN_BUCKET, new RateLimit(100, 100), new RateLimit(10, 10));
        for (int i = 0; i < 10_000; i++) {
            limits.admit("loud");
        }

        for (int client = 0; client < 9; client++) {
            for (int i = 0; i < 10; i++) {
                assertThat(limits.admit("client-" + client).isAdmitted()).isTrue();
            }
        }
        assertThat(limits.admit("one more").isAdmitted()).isFalse();
    }

    @Test
    void theTableOfClientsIsBounded() {
        RequestLimits limits = limits(RateLimitStrategy.LEAKY_BUCKET, null, new RateLimit(1, 1));
        for (int i = 0; i < 5 * RequestLimits.MAX_CLIENTS; i++) {
            limits.admit("client-" + i);
            assertThat(limits.clients()).isLessThanOrEqualTo(RequestLimits.MAX_CLIENTS);
        }
    }

    @Test
    void aClientThatKeepsComingIsNotForgotten() {
        RequestLimits limits = limits(RateLimitStrategy.TOKEN_BUCKET, null, new RateLimit(1, 1));
        assertThat(limits.admit("steady").isAdmitted()).isTrue();
        for (int i = 0; i < 3 * RequestLimits.MAX_CLIENTS; i++) {
            limits.admit("client-" + i);
            assertThat(limits.admit("steady").isAdmitted()).isFalse();
        }
    }
}
