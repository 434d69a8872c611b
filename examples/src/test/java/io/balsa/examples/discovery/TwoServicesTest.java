package io.balsa.examples.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("full")
class TwoServicesTest {
    @Test
    void noCallFailsAfterItsFirstRetry() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        boolean isWhole = TwoServices.run(new PrintStream(out, true, StandardCharsets.UTF_8));
        assertThat(isWhole).as(out.toString(StandardCharsets.UTF_8)).isTrue();
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("has removed prices-1", " 0 failed");
    }
}
