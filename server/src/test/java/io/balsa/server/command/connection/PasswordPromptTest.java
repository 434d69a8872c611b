package io.balsa.server.command.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Host;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process of its own asks at a terminal that {@code script} makes, and prints the length of the password. */
@Timeout(120)
@Tag("slow")
class PasswordPromptTest {
    /** The process. */
    public static final class Asking {
        private Asking() {}

        public static void main(String[] arguments) {
            System.out.println("typed " + PasswordPrompt.ask("alice").length());
        }
    }

    private static String java() {
        return "'" + ProcessHandle.current().info().command().orElseThrow()
                + "' -Xshare:auto -XX:TieredStopAtLevel=1 -cp '" + System.getProperty("java.class.path") + "' '"
                + Asking.class.getName() + "'";
    }

    /** In the second case only the output is a pipe, in the third also the input. */
    @ParameterizedTest
    @ValueSource(strings = {"%s", "%s | cat", "echo input | %s | cat"})
    void theTerminalDoesNotShowThePassword(String command) throws Exception {
        Host.requireCommand("script");
        Process terminal = new ProcessBuilder("script", "-qec", command.formatted(java()), "/dev/null")
                .redirectErrorStream(true)
                .start();
        try (BufferedReader screen = terminal.inputReader(StandardCharsets.UTF_8);
                OutputStream keyboard = terminal.getOutputStream()) {
            StringBuilder shown = new StringBuilder();
            while (shown.indexOf("Password of alice: ") < 0) {
                shown.append(next(screen));
            }
            keyboard.write("open sesame\n".getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            while (shown.indexOf("typed 11") < 0) {
                shown.append(next(screen));
            }
            assertThat(shown.toString()).doesNotContain("sesame");
            assertThat(terminal.waitFor(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            terminal.destroyForcibly();
        }
    }

    private static char next(BufferedReader screen) throws IOException {
        int next = screen.read();
        assertThat(next).as("the terminal is open").isNotNegative();
        return (char) next;
    }
}
