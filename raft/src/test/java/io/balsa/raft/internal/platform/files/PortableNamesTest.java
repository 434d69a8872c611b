package io.balsa.raft.internal.platform.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds on every file system. {@code .ci/laptops} runs it on those that ignore case. */
class PortableNamesTest {
    private static final List<String> NAMES = List.of(
            "acme",
            "Acme",
            "aCme",
            "ACME",
            "acme.",
            "acme..",
            ".",
            "..",
            "con",
            "CON",
            "con.x",
            "nul",
            "com1",
            "1",
            "a".repeat(64),
            "a".repeat(63) + "A");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"group-,''", "'',.group", "bootstrap-,.hosts"})
    void namesThatAreCreatedAtOnceGetDifferentFiles(String prefix, String suffix) throws IOException {
        List<Path> files = NAMES.stream()
                .map(name -> PortableNames.resolve(directory, prefix, name, suffix))
                .toList();
        for (Path file : files) {
            Files.createFile(file);
        }

        assertThat(NAMES.stream().map(name -> PortableNames.resolve(directory, prefix, name, suffix)))
                .isEqualTo(files);
        try (Stream<Path> listed = Files.list(directory)) {
            assertThat(listed.map(file -> file.getFileName().toString())
                            .map(name -> name.substring(prefix.length(), name.length() - suffix.length()))
                            .map(PortableNames::nameOf))
                    .containsExactlyInAnyOrderElementsOf(NAMES);
        }
    }

    @ParameterizedTest
    @CsvSource({"Acme,Acme+1", "v1.,v1++0", "con,con", "a.b,a.b"})
    void aNameIsEscapedOnlyWhereItCouldCollide(String name, String escaped) throws IOException {
        Files.createFile(directory.resolve("probe"));
        boolean ignoresCase = Files.exists(directory.resolve("PROBE"));

        assertThat(PortableNames.resolve(directory.resolve("missing"), "group-", name, ""))
                .hasFileName("group-" + (ignoresCase ? escaped : name));
    }

    @Test
    void theFileOfAnEarlierVersionBelongsOnlyToItsExactName() throws IOException {
        Files.createDirectory(directory.resolve("group-Acme"));

        assertThat(PortableNames.resolve(directory, "group-", "Acme", "")).hasFileName("group-Acme");
        assertThat(PortableNames.resolve(directory, "group-", "acme", "")).doesNotExist();
        assertThat(PortableNames.resolve(directory, "group-", "ACME", "")).doesNotExist();
    }

    @Test
    void anEscapedFileIsFoundOnEverySystem() throws IOException {
        Path copied = Files.createDirectory(directory.resolve("group-Acme+1"));

        assertThat(PortableNames.resolve(directory, "group-", "Acme", "")).isEqualTo(copied);
    }
}
