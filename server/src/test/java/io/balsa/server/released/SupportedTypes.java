package io.balsa.server.released;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.server.support.Host;
import io.balsa.server.support.Repository;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.AntPathMatcher;

/**
 * Finds the supported API of a commit in the git history: the public top-level types that its {@code pom.xml} selects
 * for the Javadoc.
 */
final class SupportedTypes {
    private static final String SOURCES = "/src/main/java/";

    private SupportedTypes() {}

    /** Returns their sorted names. The test is skipped if the repository does not have the commit. */
    static List<String> of(String commit) {
        Host.Result pom = git("show", commit + ":pom.xml");
        assumeTrue(pom.exitCode() == 0, "the types of " + commit + " are read from the git history");
        return git("grep", "--no-color", "-lE", "^([a-z@].* )?public ", commit, "--", "*" + SOURCES + "*.java")
                .output()
                .lines()
                .map(file -> file.substring(file.indexOf(SOURCES) + SOURCES.length()))
                .filter(patterns(pom.output(), "include"))
                .filter(patterns(pom.output(), "exclude").negate())
                .map(file -> file.replace(".java", "").replace('/', '.'))
                .sorted()
                .toList();
    }

    private static Predicate<String> patterns(String pom, String element) {
        List<String> patterns = Pattern.compile("<" + element + ">(io/balsa/.*\\.java)<")
                .matcher(pom)
                .results()
                .map(match -> match.group(1))
                .toList();
        AntPathMatcher matcher = new AntPathMatcher();
        return file -> patterns.stream().anyMatch(pattern -> matcher.match(pattern, file));
    }

    private static Host.Result git(String... arguments) {
        return Host.run(Stream.concat(Stream.of("git", "-C", Repository.file("").toString()), Stream.of(arguments))
                .toList());
    }
}
