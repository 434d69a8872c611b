package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.compatibility.Program.Ended;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A named module with a typed state, and the oldest Jackson that the manual names. */
class TypedStateIT {
    private static final String OLDEST_JACKSON =
            "jackson-core-3.1.0 jackson-dataformat-cbor-3.1.0 jackson-databind-3.1.0 jackson-annotations-2.21";
    private static final Path SOURCES =
            Application.ROOT.resolve("verification/compatibility/src/test/applications/typed");
    private static final Path TYPED = Application.ROOT.resolve("typed/target");
    private static final String OPENS = "opens bank to io.balsa.typed;";

    @TempDir
    private Path directory;

    @Test
    void itLinksAgainstTheOldestJackson() throws IOException {
        assertThat(LinkCheck.errorsOf(TYPED.resolve("classes"), libraries())).isEmpty();
        assertThat(Application.ROOT.resolve("docs/reference/embedding-reference.md"))
                .content()
                .contains("| Jackson, for `balsa-typed` | 3.1 or later");
    }

    @Test
    void itRunsAsAModule() throws Exception {
        Ended ended = run(SOURCES);

        assertThat(ended.output()).as("%s", ended.errors()).containsExactly("500", "1000");
        assertThat(ended.exitCode()).isZero();
    }

    @Test
    void aModuleThatOpensNothingIsToldWhichLineToAdd() throws Exception {
        Path sources =
                Files.createDirectories(directory.resolve("sources/bank")).getParent();
        Files.copy(SOURCES.resolve("bank/Bank.java"), sources.resolve("bank/Bank.java"));
        Files.writeString(
                sources.resolve("module-info.java"),
                Files.readString(SOURCES.resolve("module-info.java")).replace(OPENS, ""));

        assertThat(String.join("\n", run(sources).errors()))
                .contains("add '" + OPENS + "' to the module-info.java of bank");
    }

    private Ended run(Path sources) throws Exception {
        Path classes = directory.resolve("classes");
        List<Path> path = libraries();
        Javac.compile(sources, classes, "--module-path", path);
        path.add(classes);
        return Program.run(
                Jdk.ofThisTest(),
                List.of("--module-path", Program.joined(path), "--module", "bank/bank.Bank"),
                directory);
    }

    private static List<Path> libraries() throws IOException {
        List<Path> jars = new ArrayList<>(Libraries.ownBut(OLDEST_JACKSON));
        // The jars of sources, tests and Javadoc end with their classifiers.
        try (DirectoryStream<Path> typed = Files.newDirectoryStream(TYPED, "balsa-typed-*{[0-9],SNAPSHOT}.jar")) {
            typed.forEach(jars::add);
        }
        return jars;
    }
}
