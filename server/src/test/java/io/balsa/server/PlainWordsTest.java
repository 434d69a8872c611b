package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Sources and documents name the class or the role that does something. A reader can't look up "somebody". */
class PlainWordsTest {
    private static final Pattern VAGUE =
            Pattern.compile("\\b(whoever|somebody|anybody|nobody|gifts?|offices?)\\b", Pattern.CASE_INSENSITIVE);

    /** Its texts are part of the replicated state, so they can't change while servers of two versions form a cluster. */
    private static final String REPLICATED_TEXTS =
            "statemachine/src/main/java/io/balsa/statemachine/internal/state/locks/LockChecks.java";

    /** Directories without sources and documents of the project. They may also change while the tests run. */
    private static final Set<String> SKIPPED = Set.of("target", "test", "data");

    @Test
    void sourcesAndDocumentsNameTheClassOrTheRole() throws IOException {
        List<String> files = checkedFiles();
        // One of each kind: without files, the test would prove nothing.
        assertThat(files)
                .contains(
                        "README.md",
                        "docs/guide/locks.md",
                        "examples/spring-boot/README.md",
                        "raft/src/main/java/io/balsa/raft/internal/core/RaftCore.java",
                        "raft/src/main/proto/balsa/client.proto",
                        "server/src/main/java/io/balsa/server/Balsa.java");
        assertThat(files.stream().flatMap(file -> vagueLines(file, Repository.lines(file))))
                .isEmpty();
    }

    @Test
    void vagueWordsAreFound() {
        List<String> lines = List.of("// Nobody answers.", "// The officer answers.", "/** Wakes whoever waits. */");
        assertThat(vagueLines("A.java", lines))
                .containsExactly("A.java:1: // Nobody answers.", "A.java:3: /** Wakes whoever waits. */");
    }

    private static List<String> checkedFiles() throws IOException {
        Path root = Repository.file("");
        List<String> files = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                String name = directory.getFileName().toString();
                boolean isSkipped = !directory.equals(root) && (name.startsWith(".") || SKIPPED.contains(name));
                return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path path, BasicFileAttributes attributes) {
                String file = root.relativize(path).toString().replace(File.separatorChar, '/');
                if (isChecked(file)) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }

    private static boolean isChecked(String file) {
        boolean isSource = file.endsWith(".java") || file.endsWith(".proto");
        return (isSource || file.endsWith(".md")) && !file.equals(REPLICATED_TEXTS);
    }

    private static Stream<String> vagueLines(String file, List<String> lines) {
        return IntStream.range(0, lines.size())
                .filter(i -> VAGUE.matcher(lines.get(i)).find())
                .mapToObj(i -> file + ":" + (i + 1) + ": " + lines.get(i).strip());
    }
}
