package io.balsa.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class RotatingFileTest {
    @TempDir
    private Path directory;

    private final ByteArrayOutputStream otherwise = new ByteArrayOutputStream();

    private RotatingFile open(Path file) throws IOException {
        return RotatingFile.open(file, 8, 2, new PrintStream(otherwise, true, StandardCharsets.UTF_8));
    }

    private static void write(RotatingFile file, String... events) throws IOException {
        for (String event : events) {
            file.write(event.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no POSIX permissions")
    void aFullFileIsRenamedAndTheOldestIsDeleted() throws IOException {
        Path log = directory.resolve("log/balsa.log");
        try (RotatingFile file = open(log)) {
            write(file, "one\n", "two\n", "three\n", "four\n", "longer than a file\n", "six\n");
        }
        assertThat(log).hasContent("six\n");
        assertThat(log.resolveSibling("balsa.log.1")).hasContent("longer than a file\n");
        assertThat(log.resolveSibling("balsa.log.2")).hasContent("four\n");
        try (Stream<Path> files = Files.list(log.getParent())) {
            assertThat(files).hasSize(3).allSatisfy(file -> assertThat(
                            PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------"));
        }
    }

    @Test
    void aRestartAppends() throws IOException {
        Path log = directory.resolve("balsa.log");
        try (RotatingFile file = open(log)) {
            write(file, "one\n");
        }
        try (RotatingFile file = open(log)) {
            write(file, "two\n", "3\n");
        }
        assertThat(log).hasContent("3\n");
        assertThat(log.resolveSibling("balsa.log.1")).hasContent("one\ntwo\n");
    }

    @Test
    void eventsThatCannotBeWrittenGoToStandardErrorUntilTheyCan() throws IOException {
        Path log = directory.resolve("log/balsa.log");
        try (RotatingFile file = open(log)) {
            write(file, "one\n", "two\n");
            // A file in the place of the directory.
            Files.delete(log);
            Files.delete(log.getParent());
            Files.createFile(log.getParent());
            write(file, "three\n");
            assertThat(otherwise).hasToString("three\n");
            Files.delete(log.getParent());
            write(file, "four\n");
        }
        assertThat(log).hasContent("four\n");
        assertThat(otherwise).hasToString("three\n");
    }
}
