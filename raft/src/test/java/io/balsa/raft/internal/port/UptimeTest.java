package io.balsa.raft.internal.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UptimeTest {
    @TempDir
    private Path folder;

    @Test
    void itIsReadAnewEachTime() throws IOException {
        Path file = Files.writeString(folder.resolve("uptime"), "1234567.89 7654321.00\n");
        Uptime uptime = new Uptime(file.toFile());
        assertThat(uptime.read()).hasValue(1_234_567_890_000_000L);
        Files.writeString(file, "0.07 0.00\n");
        assertThat(uptime.read()).hasValue(70_000_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "12", "12.3", "12.3 4", ".12 1", "1.2.3", "-12.34 1", "never", "99999999999999999.00 1"})
    void whatIsNoTimeIsNotTakenForOne(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("uptime"), text);
        assertThat(new Uptime(file.toFile()).read()).isEmpty();
    }

    @Test
    void aSystemWithoutTheFileDoesNotTell() {
        assertThat(new Uptime(folder.resolve("none").toFile()).read()).isEmpty();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "it reads /proc")
    void anInterruptedThreadReadsItToo() {
        Uptime uptime = new Uptime(new File("/proc/uptime"));
        OptionalLong before = uptime.read();
        Thread.currentThread().interrupt();
        OptionalLong now = uptime.read();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(now.orElseThrow()).isGreaterThanOrEqualTo(before.orElseThrow());
        assertThat(uptime.read()).isPresent();
    }
}
