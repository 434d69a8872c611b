package io.balsa.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.JarProcess;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** In a JVM of its own, since SLF4J chooses its provider once. */
class LogOnDemandTest {
    /** Logs as a client command does. */
    static final class Example {
        private Example() {}

        public static void main(String[] arguments) {
            LogOnDemand.use();
            Logger log = LoggerFactory.getLogger("io.balsa.Example");
            log.info("unimportant");
            System.err.println(log.isInfoEnabled() + " " + log.isWarnEnabled());
            log.warn("the server {} sent\n{}", "n1", "nothing", new IllegalStateException("why"));
            LoggerFactory.getLogger("io.netty.util.internal.MacAddressUtil").warn("no network card");
        }
    }

    @Test
    void warningsLookAsInTheLogOfANode() throws Exception {
        Process process = new ProcessBuilder(
                        JarProcess.java(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Example.class.getName())
                .redirectErrorStream(true)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
        assertThat(printed.lines().limit(3))
                .satisfiesExactly(
                        levels -> assertThat(levels).isEqualTo("false true"),
                        warning -> assertThat(warning)
                                .matches("\\S+Z WARN  \\[main] io\\.balsa\\.Example the server n1 sent\\\\nnothing"),
                        failure -> assertThat(failure).isEqualTo("java.lang.IllegalStateException: why"));
        assertThat(printed).doesNotContain("unimportant", "network card");
    }
}
