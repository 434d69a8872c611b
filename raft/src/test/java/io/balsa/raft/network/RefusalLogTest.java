package io.balsa.raft.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.logging.Log;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
    @AutoClose
    private final CapturedWarnings warnings = new CapturedWarnings();

    private final AtomicLong nanos = new AtomicLong();
    private final RefusalLog refusals = new RefusalLog(Log.of(RefusalLogTest.class), nanos::get);

    @Test
    void eachReasonIsLoggedOnceAnHour() {
        for (int hour = 1; hour <= 2; hour++) {
            for (int attempt = 0; attempt < 3; attempt++) {
                refusals.warn("a", "MALFORMED", "a sent a frame of " + attempt + " bytes");
                refusals.warn("a", "MALFORMED", "a sent an HTTP request");
                refusals.warn("b", "MALFORMED", "b sent an HTTP request");
            }
            assertThat(warnings.messages()).hasSize(3 * hour);
            nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        }
        assertThat(warnings.messages())
                .startsWith("a sent a frame of 0 bytes", "a sent an HTTP request", "b sent an HTTP request");
    }

    @Test
    void aNewProblemAfterAWorkingConnectionIsLogged() {
        refusals.warn("a", "CLOSED", "a closed");
        refusals.forget("a");
        refusals.warn("a", "CLOSED", "a closed");
        assertThat(warnings.messages()).hasSize(2);
    }

    @Test
    void aPeerWithManyReasonsNeitherFillsTheLogNorHidesOtherPeers() {
        for (int i = 0; i < 1_000; i++) {
            refusals.warn("a", "MALFORMED", "a names group " + "x".repeat(i));
        }
        assertThat(warnings.messages()).hasSize(RefusalLog.MAX_REASONS_OF_ONE);
        assertThat(warnings.messages().get(RefusalLog.MAX_REASONS_OF_ONE - 1))
                .contains("further problems with this peer are logged at level debug");
        refusals.warn("b", "CLOSED", "b closed");
        assertThat(warnings.messages()).hasSize(RefusalLog.MAX_REASONS_OF_ONE + 1);
    }

    @Test
    void manyPeersDoNotFillTheLog() {
        for (int i = 0; i < 2 * RefusalLog.MAX_REASONS; i++) {
            refusals.warn("host" + i, "CLOSED", "host" + i + " closed");
        }
        assertThat(warnings.messages()).hasSize(RefusalLog.MAX_REASONS);
        assertThat(warnings.messages().get(RefusalLog.MAX_REASONS - 1)).contains("further problems");
        nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
        refusals.warn("a", "CLOSED", "a closed");
        assertThat(warnings.messages()).endsWith("a closed");
    }
}
