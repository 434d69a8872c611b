package io.balsa.server.command.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.base.TemporaryDirectory;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class TemporaryFilesTest {
    @TempDir
    private Path directory;

    /** A command that a signal ends. */
    public static final class Command {
        private Command() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            try (TemporaryFiles files =
                    new TemporaryFiles(TemporaryDirectory.beside(Path.of(arguments[0]), "test"), new Output())) {
                Files.writeString(files.path().resolve("backup"), "all values");
                System.out.println("written");
                new CountDownLatch(1).await();
            }
        }
    }

    private JarProcess start(Path target) {
        JarProcess command = JarProcess.startClass(directory, Command.class, List.of(target.toString()));
        command.awaitLine("written"::equals);
        return command;
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGTERM")
    void aSignalLeavesNoValuesBehind(@TempDir Path parent) {
        try (JarProcess command = start(parent.resolve("target"))) {
            assertThat(parent).isNotEmptyDirectory();
            command.terminate();
            assertThat(parent).isEmptyDirectory();
        }
    }

    @Test
    void theNextCommandDeletesWhatAKilledOneLeftAndNothingElse(@TempDir Path parent) throws IOException {
        Path target = parent.resolve("target");
        Files.createDirectory(parent.resolve("balsa-of-the-user"));
        try (JarProcess command = start(target)) {
            TemporaryDirectory.beside(target, "other").close();
            assertThat(parent).isDirectoryRecursivelyContaining("glob:**/backup");
            command.kill();
        }
        TemporaryDirectory.beside(target, "other").close();
        assertThat(parent.toFile().list()).containsExactly("balsa-of-the-user");
    }
}
