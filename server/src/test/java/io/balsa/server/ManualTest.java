package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the manual's index and guide, and that its overviews name tests, classes and keys that exist. */
class ManualTest {
    private static final int MAX_GUIDE_WORDS = 12_000;
    private static final Map<String, List<Path>> SOURCES = new HashMap<>();

    @BeforeAll
    static void findSources() throws IOException {
        for (String module : List.of(
                "raft",
                "typed",
                "statemachine",
                "lock",
                "discovery",
                "cap",
                "transaction",
                "integrations/spring-boot-starter",
                "server",
                "verification/simulation")) {
            try (Stream<Path> files = Files.walk(Repository.file(module + "/src"))) {
                files.forEach(file -> SOURCES.computeIfAbsent(file.getFileName().toString(), name -> new ArrayList<>())
                        .add(file));
            }
        }
    }

    @Test
    void theIndexLinksToEveryPage() throws IOException {
        assertThat(find("]\\(([^)#]+)", page("README.md")))
                .containsAll(pages().filter(page -> !page.equals("README.md")).toList());
    }

    @Test
    void eachPageIsInTheGuideTheOperationsOrTheReference() throws IOException {
        assertThat(pages().map(page -> page.split("/", -1)[0]).distinct())
                .containsExactlyInAnyOrder("README.md", "guide", "operations", "reference");
    }

    @Test
    void theGuideIsShortEnoughToReadWhole() throws IOException {
        // Words are counted as by `wc -w`, so with code and tables.
        assertThat(pages().filter(page -> page.startsWith("guide/"))
                        .mapToInt(page -> find("(\\S+)", page(page)).size())
                        .sum())
                .as("words in the guide; move details to the reference, and don't compress sentences")
                .isLessThan(MAX_GUIDE_WORDS);
    }

    @Test
    void eachPageOfTheGuideLeadsToTheNext() throws IOException {
        List<String> order = find("(?m)^\\d\\. .*?]\\(guide/([^)]+)", page("README.md"));
        assertThat(order.stream().map(page -> "guide/" + page))
                .containsExactlyInAnyOrderElementsOf(
                        pages().filter(page -> page.startsWith("guide/")).toList());
        for (int i = 1; i < order.size(); i++) {
            String previous = page("guide/" + order.get(i - 1));
            assertThat(previous.substring(previous.lastIndexOf("\n\n"))).contains("](" + order.get(i) + ")");
        }
    }

    @Test
    void noPageNamesARelease() throws IOException {
        List<String> releases = find("`([0-9a-f]{7,8})`", page("internals/formats.md"));
        assertThat(releases).isNotEmpty();
        // A measurement names the commit that it ran on, and an upgrade step the release that needs it.
        assertThat(pages().filter(page -> !page.matches(".*/(performance|benchmarks|upgrading.*)\\.md")))
                .isNotEmpty()
                .noneMatch(page -> releases.stream().anyMatch(page(page)::contains));
    }

    @Test
    void eachGuaranteeNamesTestsThatExist() {
        assertThat(find("(?s)\n### (.*?)(?=\n#|$)", page("reference/guarantees.md")))
                .isNotEmpty()
                .allSatisfy(guarantee -> assertThat(find("`(\\w+Test#\\w+|[\\w-]+\\.txt)`", guarantee))
                        .isNotEmpty()
                        .allSatisfy(ManualTest::assertTestExists));
    }

    private static void assertTestExists(String test) {
        int separator = test.indexOf('#');
        if (separator < 0) {
            assertThat(Repository.file("raft/src/test/resources/scripts/" + test))
                    .exists();
            return;
        }
        assertThat(SOURCES.get(test.substring(0, separator) + ".java")).as(test).anySatisfy(file -> assertThat(
                        find("void (\\w+)\\(", Files.readString(file)))
                .contains(test.substring(separator + 1)));
    }

    @Test
    void theTopicsNameClassesAndKeysThatExist() {
        String topics = section("guide/concepts.md", "From topic to code");
        assertClassesExist(topics);
        String reference = page("reference/configuration.md") + page("reference/cap.md");
        assertThat(find("`([a-z][a-z_.\\[\\]]+)`", topics)).isNotEmpty().allMatch(key -> reference.contains("`" + key));
    }

    @Test
    void theGuardsOfIdentityAndTheirTestsExist() {
        assertClassesExist(section("internals/mechanisms.md", "Guards of identity"));
    }

    private static void assertClassesExist(String text) {
        assertThat(find("`([A-Z]\\w+)`", text)).isNotEmpty().allMatch(type -> SOURCES.containsKey(type + ".java"));
    }

    private static String section(String page, String heading) {
        return find("(?s)# " + heading + "\n(.*?)\n#", page(page)).get(0);
    }

    /** The pages for users, by their paths below {@code docs}. */
    private static Stream<String> pages() throws IOException {
        return DocumentsTest.documents()
                .filter(page -> page.startsWith("docs/") && !page.startsWith("docs/internals/"))
                .map(page -> page.substring("docs/".length()));
    }

    private static String page(String name) {
        return String.join("\n", Repository.lines("docs/" + name));
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
