package io.balsa.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "reads the counters in /proc")
class ProcessMeterTest {

    @Test
    void callsDuringAPauseAreNotCounted() throws Exception {
        Process copier = new ProcessBuilder("dd", "bs=1").start();
        try {
            echo(copier, 1);
            ProcessMeter meter = new ProcessMeter(copier.toHandle(), false);

            echo(copier, 10);
            meter.pause();
            echo(copier, 100);
            meter.resume();
            echo(copier, 10);

            // The kernel counts a write only after its data can be read.
            assertThat(meter.calls().get("read and write calls")).isBetween(38L, 42L);
        } finally {
            copier.destroyForcibly().waitFor();
        }
    }

    /** Each byte takes one read and one write. */
    private static void echo(Process copier, int bytes) throws IOException {
        for (int i = 0; i < bytes; i++) {
            copier.getOutputStream().write('x');
            copier.getOutputStream().flush();
            assertThat(copier.getInputStream().read()).isEqualTo('x');
        }
    }
}
