package io.balsa.testrules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs ShellCheck on the shell scripts of the repository. The tag makes it run with the profile slow too, where CI has ShellCheck. */
@Tag("lint")
class ShellScriptsTest {
    private static final Path REPOSITORY = Path.of("..", "..");

    /** Scripts with findings from before this check. Add none: a new script fixes its findings, or disables them with a reason. */
    private static final Set<String> EXEMPT = Set.of(
            "scripts/install-test-servers",
            "server/src/dist/bin/balsa",
            "server/src/dist/lib/java.sh",
            "server/src/test/resources/machine/programs/systemctl");

    private static final Set<String> SKIPPED_DIRECTORIES = Set.of(".git", ".idea", "target", "data");
    private static final Pattern SHEBANG = Pattern.compile("#!.*\\b(ba|da|k)?sh\\b");
    private static final int MAX_SHEBANG_BYTES = 80;

    @BeforeAll
    static void requireShellCheck() {
        boolean isInstalled = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "shellcheck")));
        String reason = "shellcheck is not on the PATH";
        if (System.getenv("CI") != null) {
            assertThat(isInstalled).as(reason).isTrue();
        }
        assumeTrue(isInstalled, reason);
    }

    @Test
    void scriptsHaveNoFindings() throws Exception {
        List<String> scripts = scriptsIn(REPOSITORY);
        assertThat(scripts).containsAll(EXEMPT);
        scripts.removeAll(EXEMPT);
        assertThat(findings(REPOSITORY, scripts)).isEmpty();
    }

    @Test
    void aNewScriptIsFoundAndChecked(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("greet"), "#!/usr/bin/env bash\necho $1\n");
        Files.writeString(directory.resolve("greet.py"), "#!/usr/bin/env python3\nprint('sh')\n");
        assertThat(findings(directory, scriptsIn(directory)))
                .singleElement()
                .asString()
                .startsWith("greet:2:")
                .endsWith("[SC2086]");
    }

    private static List<String> findings(Path root, List<String> scripts) throws IOException, InterruptedException {
        ProcessBuilder shellCheck = new ProcessBuilder("shellcheck", "--external-sources", "--format=gcc");
        shellCheck.command().addAll(scripts);
        Process process =
                shellCheck.directory(root.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        // 1 stands for findings, and higher codes for failures of ShellCheck itself.
        assertThat(process.waitFor()).as(output).isEqualTo(output.isEmpty() ? 0 : 1);
        return output.lines().toList();
    }

    private static List<String> scriptsIn(Path root) throws IOException {
        List<String> scripts = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return SKIPPED_DIRECTORIES.contains(directory.getFileName().toString())
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                if (attributes.isRegularFile() && isScript(file)) {
                    scripts.add(root.relativize(file).toString().replace(File.separatorChar, '/'));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return scripts;
    }

    private static boolean isScript(Path file) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            String start = new String(content.readNBytes(MAX_SHEBANG_BYTES), StandardCharsets.ISO_8859_1);
            return file.toString().endsWith(".sh") || SHEBANG.matcher(start).lookingAt();
        }
    }
}
