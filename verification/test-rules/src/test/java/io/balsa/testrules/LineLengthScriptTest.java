package io.balsa.testrules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code scripts/check-line-length} in a temporary repository, whose first commit is the baseline. */
@Tag("slow")
class LineLengthScriptTest {
    private static final String OLD = "// " + "old ".repeat(40) + "line";
    private static final String NEW = "// " + "n".repeat(118);

    @TempDir
    private Path directory;

    @BeforeEach
    void createRepository() throws Exception {
        for (String script : List.of("check", "check-line-length", "modules.sh")) {
            write("scripts/" + script, Files.readString(Path.of("../../scripts", script)));
        }
        write("pom.xml", "<modules>", "<module>lock</module>", "</modules>");
        write("lock/Old.java", "class Old {", OLD, "}");
        shell(
                0,
                """
                cd origin
                perl -pi -e 's/^baseline=.*/baseline=first/' scripts/check-line-length
                chmod +x scripts/*
                git init -q && git checkout -q -b main && git add . && git commit -qm first && git tag first
                """);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    untracked         ; cd origin
                    staged            ; cd origin && git add .
                    on a branch       ; cd origin && git checkout -qb topic && commit
                    pushed to main    ; cd origin && commit && commit && git clone -q . ../clone && cd ../clone
                    a pull request    ; cd origin && git clone -q . ../clone && cp -r lock ../clone && cd ../clone \
                                        && git checkout -q --detach && git branch -qD main && git tag -d first && commit
                    """)
    void anAddedLineIsRejected(String name, String change) throws Exception {
        write("lock/New.java", "class New {", NEW, "}");

        assertThat(shell(1, change + " && scripts/check-line-length")).contains("lock/New.java:2: 121 columns");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    already on main        ; git checkout -qb topic && commit
                    a shallow clone        ; git clone -q --depth 1 "file://$PWD" ../clone && cd ../clone
                    main is older          ; git tag -f first && git checkout -qb next && commit && git branch -f main first^
                    no branch main         ; git tag -d first && git branch -m trunk
                    an export              ; rm -rf .git
                    no commit yet          ; rm -rf .git && git init -q
                    inside another project ; mv .git ..
                    """)
    void aLineThatIsNotKnownToBeAddedPasses(String name, String checkout) throws Exception {
        write("lock/New.java", NEW);

        shell(0, "cd origin && commit && " + checkout + " && scripts/check-line-length");
    }

    @Test
    void aMovedLineIsOldButItsCopyIsNot() throws Exception {
        shell(0, "cd origin && git mv lock/Old.java lock/Moved.java && scripts/check-line-length");

        write("lock/Moved.java", "class Moved {}");
        write("lock/Split.java", "class Split {", "    " + OLD, "}");
        shell(0, "cd origin && scripts/check-line-length");

        write("lock/Twice.java", OLD);
        assertThat(shell(1, "cd origin && scripts/check-line-length")).containsOnlyOnce(".java:");
    }

    @Test
    void onlyLinesThatCanBeWrappedAreRejected() throws Exception {
        String word = "w".repeat(120);
        String quotes = "\"\"\"";
        write("lock/src/test/resources/Released.java", NEW);
        write(
                "lock/Old.java",
                "import static " + word + ";",
                "// " + "é".repeat(117),
                " * https://example.com/" + word,
                " * @see <a href=\"https://example.com/" + word + "\">",
                "// A comment that ends in " + quotes,
                "// See https://example.com/" + word,
                "String expected = " + quotes,
                "    an escaped \\" + quotes + " " + word,
                "    // output " + word,
                "    " + quotes + ", second = " + quotes,
                "    more " + word + quotes + ";",
                "String text = \"" + word + "\";",
                OLD);

        assertThat(shell(1, "cd origin && scripts/check-line-length").lines().filter(line -> line.contains(".java")))
                .containsExactly("lock/Old.java:6: 147 columns", "lock/Old.java:12: 137 columns");
    }

    @Test
    void theCheckOfAChangeIncludesIt() throws Exception {
        write("lock/New.java", NEW);

        assertThat(shell(1, "cd origin && scripts/check"))
                .contains("lock/New.java:1: ")
                .doesNotContain("mvn");
    }

    private void write(String name, String... lines) throws IOException {
        Path file = directory.resolve("origin").resolve(name);
        Files.createDirectories(file.getParent());
        Files.write(file, List.of(lines));
    }

    private String shell(int exitCode, String commands) throws Exception {
        Path settings = Files.writeString(directory.resolve("gitconfig"), "[user]\nname=A\nemail=a@example.com\n");
        String commit = "commit() { git add . && git commit -q --allow-empty -m change; }\n";
        ProcessBuilder shell = new ProcessBuilder("bash", "-ec", commit + commands);
        // A git hook that runs the tests would point these variables at the real repository.
        shell.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        shell.environment().put("GIT_CONFIG_GLOBAL", settings.toString());
        Process process =
                shell.directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
