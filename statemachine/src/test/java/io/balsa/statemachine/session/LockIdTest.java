package io.balsa.statemachine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockIdTest {
    @ParameterizedTest
    @ValueSource(strings = {"orders", "a@b", "@", "with-dash/and space", "锁"})
    void readsWhatItWrote(String name) {
        LockId id = new LockId(name, 17, 3, 42);
        assertThat(LockId.parse(id.toString())).isEqualTo(id);
        LockId extreme = new LockId(name, -1, 0, Long.MIN_VALUE);
        assertThat(LockId.parse(extreme.toString())).isEqualTo(extreme);
    }

    @Test
    void hasTheDocumentedForm() {
        assertThat(new LockId("orders", 17, 1, 42)).hasToString("17-1-42@orders");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "orders",
                "17-1@orders",
                "17-1-42@",
                "17-1-42",
                "-1-42@orders",
                "17-1-@orders",
                "17-1@a-2@b",
                "17-00-42@orders",
                "17-1-18446744073709551616@orders",
                "17-1-x@orders",
                "17-1--42@orders",
                "1-2-3-4@orders",
                "+17-1-42@orders",
                "017-1-42@orders",
                "١٧-1-42@orders"
            })
    void showsTheFormOfAnIdForInvalidText(String text) {
        assertThatThrownBy(() -> LockId.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("17-1-42@orders");
    }

    @Test
    void aGrantEndsForItsClientALittleBeforeItsTtl() {
        LockGrant grant = new LockGrant(new LockId("orders", 1, 1, 1), Duration.ofSeconds(10), 500);
        assertThat(grant.remaining(500)).isEqualTo(Duration.ofMillis(9_900));
        assertThat(grant.remaining(500 + Duration.ofMillis(9_900).toNanos())).isZero();
        assertThat(grant.remaining(500 + Duration.ofSeconds(99).toNanos())).isZero();

        ManualTimer clock = new ManualTimer();
        LockGrant held = new LockGrant(grant.id(), Duration.ofSeconds(10), clock.nanoTime());
        assertThat(held.remaining(clock)).isEqualTo(Duration.ofMillis(9_900));
        clock.suspend(9_899, TimeUnit.MILLISECONDS);
        assertThat(held.remaining(clock)).isPositive();
        clock.suspend(9_900, TimeUnit.MILLISECONDS);
        assertThat(held.remaining(clock)).isZero();
    }
}
