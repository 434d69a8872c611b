package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.port.NodeStatus;
import io.balsa.server.support.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A public type that the Javadoc omits is internal, so the manual must not send users to one. */
class JavadocTypesTest {
    /** In the manual, these are HTTP headers, examples, or types of the JDK, JPA, Spring and jetcd. */
    private static final Set<String> HOMONYMS =
            Set.of("Clock", "Counter", "Election", "Host", "Retry", "ServiceRegistry", "Version");

    private final String pom = text("pom.xml");
    private final Predicate<String> isInJavadoc =
            filesOf("sourceFileIncludes").and(filesOf("sourceFileExcludes").negate());

    @Test
    void javadocHasTheTypesInNodeStatus() {
        List<String> files = Stream.of(NodeStatus.class.getRecordComponents())
                .flatMap(component ->
                        find("(io\\.balsa[\\w.]+)", component.getGenericType().getTypeName()))
                .map(type -> type.replace('.', '/') + ".java")
                .toList();

        assertThat(files).contains("io/balsa/raft/port/LeaderHint.java").allMatch(isInJavadoc);
    }

    @Test
    void javadocHasTheTypesThatTheManualNames() throws IOException {
        Set<String> named = namesInManual();
        Set<String> documented = new HashSet<>();
        Set<String> omitted = new TreeSet<>();
        for (Path root : publishedSourceRoots()) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String type = file.getFileName().toString().replace(".java", "");
                    if (named.contains(type) && Files.readString(file).contains("\npublic ")) {
                        (isInJavadoc.test(root.relativize(file).toString().replace(File.separatorChar, '/'))
                                        ? documented
                                        : omitted)
                                .add(type);
                    }
                }
            }
        }
        // An internal type may have the simple name of a documented one.
        omitted.removeAll(documented);
        omitted.removeAll(HOMONYMS);

        assertThat(documented).contains("RaftGroup", "Session", "NativeLock", "BalsaLock", "BalsaCluster");
        assertThat(omitted)
                .as("types that the manual names, and the Javadoc configuration in pom.xml omits")
                .isEmpty();
    }

    /** The capitalized words in code spans and code blocks. */
    private static Set<String> namesInManual() throws IOException {
        return DocumentsTest.documents()
                .filter(page -> page.matches("README\\.md|docs/[^/]+"))
                .flatMap(page -> find("(```.*?```|`[^`]+`)", text(page)))
                .filter(code -> !code.startsWith("```") || code.startsWith("```java") || code.startsWith("```kotlin"))
                .flatMap(code -> find("\\b([A-Z]\\w+)", code))
                .collect(Collectors.toSet());
    }

    private List<Path> publishedSourceRoots() {
        return find("<module>([^<]+?)(?:/pom\\.xml)?</module>", pom)
                .filter(module -> !text(module + "/pom.xml").contains("<maven.deploy.skip>true"))
                .map(module -> Repository.file(module).resolve("src/main/java"))
                .filter(Files::isDirectory)
                .toList();
    }

    /** Matches paths against the Ant patterns in an element of the POM. */
    private Predicate<String> filesOf(String element) {
        String regex = find("<" + element + ">(.*?)</" + element + ">", pom)
                .flatMap(list -> find(">([^<>]+\\.java)<", list))
                .map(ant -> ant.replace(".", "\\.").replace("**/", "(.+/)?").replace("*", "[^/]*"))
                .collect(Collectors.joining("|"));
        return Pattern.compile(regex).asMatchPredicate();
    }

    private static Stream<String> find(String regex, String text) {
        return Pattern.compile(regex, Pattern.DOTALL).matcher(text).results().map(match -> match.group(1));
    }

    private static String text(String path) {
        return String.join("\n", Repository.lines(path));
    }
}
