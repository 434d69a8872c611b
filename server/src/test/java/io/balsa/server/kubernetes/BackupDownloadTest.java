package io.balsa.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Host;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the download of {@code docs/operations/kubernetes.md} with a {@code kubectl} whose {@code exec} can lose output.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the commands need a POSIX shell")
class BackupDownloadTest {
    private static final String OLD = "the old backup";
    private static final String NEW = "the new backup\n".repeat(100);

    /** It runs the command of an {@code exec} locally, passes on its first bytes, and always exits with 0. */
    private static final String KUBECTL =
            """
            kubectl() {
              if [ "$1" != exec ]; then echo "kubectl $*"; return; fi
              shift 3
              if [ "$1" = cat ]; then limit=$FILE_BYTES; else limit=$OTHER_BYTES; fi
              if [ "$limit" -gt 0 ]; then "$@" | head -c "$limit"; fi
              return 0
            }
            """;

    @TempDir
    private Path directory;

    @Test
    void aCompleteDownloadReplacesTheBackup() throws IOException {
        assertThat(download(NEW.length(), 100)).doesNotContain("failed");
        assertThat(directory.resolve("saved.backup")).content().isEqualTo(NEW);
    }

    @ParameterizedTest
    @CsvSource({"1499, 100", "700, 100", "0, 100", "700, 4", "0, 0"})
    void aTruncatedDownloadKeepsTheBackupAndSaysSo(int fileBytes, int otherBytes) throws IOException {
        String output = download(fileBytes, otherBytes);

        assertThat(directory.resolve("saved.backup")).hasContent(OLD);
        assertThat(output).contains("The download failed", "--replicas=0");
    }

    private String download(int fileBytes, int otherBytes) throws IOException {
        Files.writeString(directory.resolve("latest"), NEW);
        Files.writeString(directory.resolve("saved.backup"), OLD);
        String page = Files.readString(Repository.file("docs/operations/kubernetes.md"));
        String block = Stream.of(page.split("```"))
                .filter(text -> text.contains("mv saved.part"))
                .findFirst()
                .orElseThrow();
        String script = "cd \"$0\" || exit\n" + KUBECTL + block.replace("/backups/", "");
        return Host.run(List.of(
                        "env",
                        "FILE_BYTES=" + fileBytes,
                        "OTHER_BYTES=" + otherBytes,
                        "sh",
                        "-c",
                        script,
                        directory.toString()))
                .output();
    }
}
