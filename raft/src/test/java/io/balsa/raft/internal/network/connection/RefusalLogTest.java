package io.balsa.raft.internal.network.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.base.logging.CapturedLog;
import io.balsa.raft.internal.base.logging.Log;
import io.balsa.raft.internal.network.CapturedWarnings;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    /** A number is a failure in that second, and "ok" is a connection that works. */
    @ParameterizedTest
    @CsvSource({
        "true,  0 1 29,         INFO",
        "true,  0 29 30 31,     INFO WARN",
        "true,  0 120,          INFO WARN",
        "true,  0 29 ok 30 59,  INFO INFO",
        "true,  0 30 ok 31 61,  INFO WARN INFO WARN",
        "false, 0 29 30 31,     INFO WARN",
        "false, 0 120 121,      INFO INFO"
    })
    void aTransientFailureWarnsOnceItLasts(boolean keepsDialing, String steps, String levels) {
        try (CapturedLog log = new CapturedLog(RefusalLogTest.class)) {
            for (String step : steps.split(" ", -1)) {
                if (step.equals("ok")) {
                    refusals.forget("a");
                    continue;
                }
                nanos.set(TimeUnit.SECONDS.toNanos(Long.parseLong(step)));
                if (keepsDialing) {
                    refusals.warnIfLasting("a", "CLOSED", "a closed");
                } else {
                    refusals.warnIfRecurring("a", "CLOSED", "a closed");
                }
            }
            assertThat(String.join(" ", log.levelsOf("a closed"))).isEqualTo(levels);
        }
    }

    @Test
    void transientFailuresOfManyPeersDoNotFillTheLog() {
        try (CapturedLog log = new CapturedLog(RefusalLogTest.class)) {
            for (int i = 0; i < 3 * RefusalLog.MAX_REASONS; i++) {
                refusals.warnIfRecurring("host" + i, "CLOSED", "closed");
            }
            assertThat(log.levelsOf("closed")).hasSize(2 * RefusalLog.MAX_REASONS);
            nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
            refusals.warnIfRecurring("a", "CLOSED", "a closed");
            assertThat(log.levelsOf("a closed")).containsExactly("INFO");
        }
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
