package io.balsa.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.node.BalsaVersion;
import io.balsa.server.support.JarProcess;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive of an installation has what its documents speak of. */
class ArchiveIT {
    /** Of a link to another file: its path. */
    private static final Pattern LINK = Pattern.compile("]\\(([^)#:]+)(?:#[^)]*)?\\)");

    @TempDir
    private Path directory;

    @Test
    void itsDirectoryNamesTheBuildAndHasEachFileThatItsDocumentsLinkTo() throws Exception {
        Path archive;
        try (DirectoryStream<Path> built =
                Files.newDirectoryStream(JarProcess.jar().getParent(), "balsa-*.tar.gz")) {
            archive = built.iterator().next();
        }
        Process tar = new ProcessBuilder("tar", "xzf", archive.toString(), "-C", directory.toString())
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).isZero();

        try (Stream<Path> unpacked = Files.list(directory)) {
            assertThat(unpacked)
                    .containsExactly(
                            directory.resolve("balsa-" + BalsaVersion.known().orElseThrow()));
        }

        List<Path> documents;
        try (Stream<Path> files = Files.walk(directory)) {
            documents = files.filter(file -> file.toString().endsWith(".md")).toList();
        }
        assertThat(documents).hasSizeGreaterThan(10);
        for (Path document : documents) {
            for (String link : linksOf(document)) {
                assertThat(document.resolveSibling(link).normalize())
                        .as("%s links to %s", document.getFileName(), link)
                        .exists()
                        .startsWith(directory);
            }
        }
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .contains(
                            "prometheus-alerts.yml",
                            "README.txt",
                            "NOTICE",
                            "SECURITY.md",
                            "THIRD-PARTY.txt",
                            "balsa.cdx.json");
        }
    }

    private static List<String> linksOf(Path document) throws IOException {
        return LINK.matcher(Files.readString(document))
                .results()
                .map((MatchResult link) -> link.group(1))
                .toList();
    }
}
