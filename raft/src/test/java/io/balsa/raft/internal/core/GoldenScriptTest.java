package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Scenarios of the protocol, as scripts with their expected output in {@code src/test/resources/scripts}. The comments of a
 * script say which cases it shows.
 *
 * <p>{@code -Dscripts.rewrite=true} writes the present output to the files. Review the difference as carefully as code.
 */
class GoldenScriptTest {
    private static final Path SCRIPTS =
            Path.of(System.getProperty("basedir", ""), "src", "test", "resources", "scripts");

    static List<String> scripts() throws IOException {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void aScriptHasItsExpectedOutput(String name) throws IOException {
        Path file = SCRIPTS.resolve(name);
        Script script = Script.read(file);
        String played = script.play();
        if (Boolean.getBoolean("scripts.rewrite")) {
            Files.writeString(file, played, StandardCharsets.UTF_8);
        } else {
            assertThat(played)
                    .as("%s (-Dscripts.rewrite=true rewrites it)", file)
                    .isEqualTo(script.text());
        }
    }
}
