package io.balsa.server.cases;

import io.balsa.server.support.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the cases that the tests of all modules name: tests in Java as {@code @Tag("case-7")}, scripts in a comment as "Case 7".
 * It reads sources, since the test classes of one module are not on the class path of another.
 */
final class TestSources {
    private static final Pattern TAG = Pattern.compile("@Tag\\(\"case-([^\"]*)\"\\)");
    private static final Pattern TEST = Pattern.compile("@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");
    private static final Pattern ANNOTATION = Pattern.compile("\\s*+@\\w+");
    private static final Pattern TYPE = Pattern.compile("^\\s*(?:\\w+ )*(?:class|interface|enum|record)\\s+(\\w+)");
    private static final Pattern METHOD = Pattern.compile("^\\s*[\\w<>\\[\\], ?.]+\\s(\\w+)\\(");

    private static final Pattern CASES_OF_SCRIPT = Pattern.compile("(?m)^#.*\\bCases? (\\d+)(?: and (\\d+))?\\.");

    private final List<TaggedTest> found = new ArrayList<>();

    // The tags of the next declaration.
    private final Set<String> cases = new TreeSet<>();
    private boolean isTest;

    private TestSources() {}

    /** All tags of cases. */
    static List<TaggedTest> tagged() {
        TestSources sources = new TestSources();
        try (Stream<Path> modules = Files.walk(Repository.file(""), 2)) {
            // The suites that other authors run too.
            sources.readAll(Repository.file("verification/contracts/src/main/java"));
            for (Path module : modules.sorted().toList()) {
                Path tests = module.resolve("src/test/java");
                if (Files.isDirectory(tests)) {
                    sources.readAll(tests);
                }
                Path scripts = module.resolve("src/test/resources/scripts");
                if (Files.isDirectory(scripts)) {
                    sources.readScripts(scripts);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sources.found;
    }

    private void readScripts(Path scripts) throws IOException {
        try (Stream<Path> files = Files.list(scripts)) {
            for (Path file : files.sorted().toList()) {
                CASES_OF_SCRIPT.matcher(Files.readString(file)).results().forEach(named -> {
                    cases.add(named.group(1));
                    Optional.ofNullable(named.group(2)).ifPresent(cases::add);
                });
                String name = file.getFileName().toString();
                add(Repository.file("").relativize(file).toString().replace('\\', '/'), name, "");
            }
        }
    }

    private void readAll(Path tests) throws IOException {
        try (Stream<Path> files = Files.walk(tests)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".java"))
                    .sorted()
                    .toList()) {
                read(
                        Repository.file("").relativize(file).toString().replace('\\', '/'),
                        file.getFileName().toString().replace(".java", ""),
                        Files.readAllLines(file));
            }
        }
    }

    /** The tags of one source file. */
    static List<TaggedTest> in(String file, List<String> lines) {
        TestSources sources = new TestSources();
        sources.read(file, file.substring(file.lastIndexOf('/') + 1).replace(".java", ""), lines);
        return sources.found;
    }

    private void read(String file, String type, List<String> lines) {
        for (String line : lines) {
            if (ANNOTATION.matcher(line).lookingAt()) {
                TAG.matcher(line).results().forEach(tag -> cases.add(tag.group(1)));
                isTest |= TEST.matcher(line).find();
                continue;
            }
            if (cases.isEmpty() && !isTest) {
                // No annotation waits for its declaration, and the patterns below are slow.
                continue;
            }
            Matcher declaredType = TYPE.matcher(line);
            Matcher method = METHOD.matcher(line);
            if (declaredType.find()) {
                add(file, type, declaredType.group(1).equals(type) ? "" : declaredType.group(1));
            } else if (method.find()) {
                if (!isTest && !cases.isEmpty()) {
                    throw new AssertionError(file + ": " + method.group(1) + " names a case but is no test");
                }
                add(file, type, method.group(1));
            }
        }
    }

    private void add(String file, String type, String member) {
        for (String number : cases) {
            found.add(new TaggedTest(Integer.parseInt(number), file, type, member));
        }
        cases.clear();
        isTest = false;
    }
}
