package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.port.NodeStatus;
import io.balsa.server.support.ReleasedServer;
import io.balsa.server.support.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A public type of a library is API, unless its package has {@code internal} in its name. */
class JavadocTypesTest {
    /** In the manual, these are HTTP headers, examples, or types of the JDK, JPA, Spring and jetcd. */
    private static final Set<String> HOMONYMS =
            Set.of("Bank", "Clock", "Counter", "Election", "Host", "Retry", "ServiceRegistry", "Version");

    private static final List<PublicType> TYPES = find("<module>([^<]+?)(?:/pom\\.xml)?</module>", text("pom.xml"))
            .filter(module -> !text(module + "/pom.xml").contains("<maven.deploy.skip>true"))
            .flatMap(module -> sourcesIn(Repository.file(module).resolve("src/main/java")))
            .filter(source -> source.text().contains("\npublic "))
            .map(PublicType::of)
            .toList();

    private record Source(Path file, String text) {}

    private record PublicType(String name, String simpleName, boolean hasJavadoc, boolean isHidden) {
        static PublicType of(Source source) {
            String simpleName = source.file().getFileName().toString().replace(".java", "");
            String header = source.text().substring(0, source.text().indexOf("\npublic "));
            String name = find("package ([\\w.]+);", header).findFirst().orElseThrow() + "." + simpleName;
            return new PublicType(
                    name, simpleName, header.contains("\n/**"), source.text().contains("@hidden"));
        }
    }

    private static boolean isApi(String name) {
        return !name.contains(".internal.");
    }

    @Test
    void eachPublicTypeIsDocumentedOrInternal() throws IOException {
        Set<String> released = Set.copyOf(
                Repository.lines("server/src/test/resources/released/" + ReleasedServer.COMMIT + "/api.txt"));
        Set<String> named = namesIn("README\\.md|CHANGELOG\\.md|docs/(?!internals/).+");

        assertThat(TYPES.stream()
                        .filter(type -> isApi(type.name()))
                        .filter(type -> !type.hasJavadoc()
                                || !(released.contains(type.name()) || named.contains(type.simpleName())))
                        .map(PublicType::name))
                .as("move these types to an internal package, or give them Javadoc and name them in the changelog")
                .isEmpty();
    }

    @Test
    void noTypeIsHidden() {
        assertThat(TYPES.stream().filter(PublicType::isHidden).map(PublicType::name))
                .isEmpty();
    }

    @Test
    void javadocHasTheTypesInNodeStatus() {
        assertThat(Stream.of(NodeStatus.class.getRecordComponents())
                        .flatMap(component -> find(
                                "(io\\.balsa[\\w.]+)",
                                component.getGenericType().getTypeName())))
                .contains("io.balsa.raft.port.LeaderHint")
                .allMatch(JavadocTypesTest::isApi);
    }

    @Test
    void javadocHasTheTypesThatTheManualNames() throws IOException {
        // An upgrade step may name a type that has left the API.
        Set<String> named = namesIn("README\\.md|docs/(?!internals/|operations/upgrading-previews).+");
        Set<String> documented = new HashSet<>();
        Set<String> omitted = new HashSet<>();
        TYPES.stream()
                .filter(type -> named.contains(type.simpleName()))
                .forEach(type -> (isApi(type.name()) ? documented : omitted).add(type.simpleName()));
        // An internal type may have the simple name of a documented one.
        omitted.removeAll(documented);
        omitted.removeAll(HOMONYMS);

        assertThat(documented).contains("RaftGroup", "Session", "NativeLock", "BalsaLock", "BalsaCluster");
        assertThat(omitted).as("internal types that the manual names").isEmpty();
    }

    @Test
    void examplesUseOnlyTheApi() {
        assertThat(sourcesIn(Repository.file("examples"))
                        .flatMap(source -> find("(io\\.balsa(?:\\.[a-z]+)+\\.[A-Z]\\w*)", source.text()))
                        .distinct())
                .contains("io.balsa.raft.RaftGroup")
                .allMatch(JavadocTypesTest::isApi);
    }

    /** The capitalized words in the code spans and code blocks of these pages. */
    private static Set<String> namesIn(String pages) throws IOException {
        return DocumentsTest.documents()
                .filter(page -> page.matches(pages))
                .flatMap(page -> find("(```.*?```|`[^`]+`)", text(page)))
                .filter(code -> !code.startsWith("```") || code.startsWith("```java") || code.startsWith("```kotlin"))
                .flatMap(code -> find("\\b([A-Z]\\w+)", code))
                .collect(Collectors.toSet());
    }

    private static Stream<Source> sourcesIn(Path directory) {
        List<Source> sources = new ArrayList<>();
        try {
            if (Files.isDirectory(directory)) {
                Files.walkFileTree(directory, new SimpleFileVisitor<>() {
                    /** A build may change its output meanwhile. */
                    @Override
                    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes unused) {
                        return folder.endsWith("target") ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes unused) throws IOException {
                        if (file.toString().endsWith(".java")) {
                            sources.add(new Source(file, Files.readString(file)));
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sources.stream();
    }

    private static Stream<String> find(String regex, String text) {
        return Pattern.compile(regex, Pattern.DOTALL).matcher(text).results().map(match -> match.group(1));
    }

    private static String text(String path) {
        return String.join("\n", Repository.lines(path));
    }
}
