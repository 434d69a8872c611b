package io.balsa.server.released;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.server.support.Host;
import io.balsa.server.support.Repository;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.AntPathMatcher;

/**
 * Finds the supported API of a commit in the git history: the public top-level types in its Javadoc.
 */
final class SupportedTypes {
    private static final String SOURCES = "/src/main/java/";

    private SupportedTypes() {}

    /** Returns their sorted names. The test is skipped if the repository does not have the commit. */
    static List<String> of(String commit) {
        Host.Result pom = git("show", commit + ":pom.xml");
        assumeTrue(pom.exitCode() == 0, "the types of " + commit + " are read from the git history");
        List<String> hidden = filesWith("@hidden", commit, "*.java");
        List<String> unpublished = filesWith("<maven.deploy.skip>true", commit, "*/pom.xml").stream()
                .map(file -> file.replace("pom.xml", ""))
                .toList();
        return filesWith("^([a-z@].* )?public ", commit, "*" + SOURCES + "*.java").stream()
                .filter(file -> !hidden.contains(file) && unpublished.stream().noneMatch(file::startsWith))
                .map(file -> file.substring(file.indexOf(SOURCES) + SOURCES.length()))
                .filter(patterns(pom.output(), "Includes").orElse(file -> true))
                .filter(patterns(pom.output(), "Excludes").orElseThrow().negate())
                .map(file -> file.replace(".java", "").replace('/', '.'))
                .sorted()
                .toList();
    }

    private static List<String> filesWith(String regex, String commit, String files) {
        return git("grep", "--no-color", "-lE", regex, commit, "--", files)
                .output()
                .lines()
                .toList();
    }

    /** Matches paths against the Javadoc's includes or excludes; empty if the POM has none. */
    private static Optional<Predicate<String>> patterns(String pom, String kind) {
        AntPathMatcher matcher = new AntPathMatcher();
        return Pattern.compile("<sourceFile" + kind + ">(.*?)</sourceFile", Pattern.DOTALL)
                .matcher(pom)
                .results()
                .findFirst()
                .map(list -> List.of(list.group(1).split("\\s*<[^>]+>\\s*")))
                .map(patterns -> file -> patterns.stream().anyMatch(pattern -> matcher.match(pattern, file)));
    }

    private static Host.Result git(String... arguments) {
        return Host.run(Stream.concat(Stream.of("git", "-C", Repository.file("").toString()), Stream.of(arguments))
                .toList());
    }
}
