package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code InstalledLauncherIT} has a run that succeeds. */
@Tag("slow")
@Tag("full")
class TrainingRunTest {
    @TempDir
    private Path directory;

    @Test
    void itEndsIfItsNodeCannotStart() throws IOException {
        Files.createFile(directory.resolve("data"));
        try (JarProcess run = JarProcess.startClass(directory, TrainingRun.class, List.of(directory.toString()))) {
            assertThat(run.awaitEnd().err()).contains("the node did not start");
        }
    }
}
