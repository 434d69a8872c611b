package io.balsa.server.command.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

class EncodedCommandTest {
    private static final List<String> PRINT = List.of("sh", "-c", "printf '%s|' \"$NAME\" \"$@\"", "sh");

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it needs sh")
    void allTextArrivesAsUtf8WithoutALocale() throws Exception {
        String awkward = "a b\n$HOME `id` 'x' \"y\" \\0101 %s größe 鎖\n";
        assertThat(run(awkward, false)).isEqualTo("größe=1|" + awkward + "||-n|");
    }

    @Test
    void asciiNeedsNoShell() {
        assertThat(EncodedCommand.of(List.of("ls", "-l"), Map.of("A", "b"), false)
                        .command())
                .containsExactly("ls", "-l");
        assertThat(EncodedCommand.of(List.of("ls", "größe"), Map.of(), true).command())
                .containsExactly("ls", "größe");
    }

    private static String run(String argument, boolean localeIsUtf8) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(PRINT);
        command.addAll(List.of(argument, "", "-n"));
        ProcessBuilder builder = EncodedCommand.of(command, Map.of("NAME", "größe=1"), localeIsUtf8);
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        return printed;
    }
}
