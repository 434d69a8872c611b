package io.balsa.testrules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A test that is renamed or moved does not leave {@code slow-tests.txt} unnoticed. */
class SlowTestsTest {
    @Test
    void eachLineNamesTests() throws IOException {
        List<Path> tests = new ArrayList<>();
        try (Stream<Path> modules = Files.walk(Path.of("..", "..").toRealPath(), 2)) {
            for (Path sources : modules.map(module -> module.resolve("src/test/java"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(sources)) {
                    files.filter(file -> file.toString().endsWith("Test.java")).forEach(tests::add);
                }
            }
        }
        assertThat(Files.readAllLines(Path.of("slow-tests.txt")))
                .filteredOn(line -> !line.isEmpty() && !line.startsWith("#"))
                .isNotEmpty()
                .allSatisfy(line ->
                        assertThat(tests).anyMatch(FileSystems.getDefault().getPathMatcher("glob:" + line)::matches));
    }
}
