package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.support.Repository;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** Checks that the documents match the code. */
class DocumentsTest {
    private static final Pattern LINK = Pattern.compile("]\\(([^)#:]*)(?:#([^)]*))?\\)");
    private static final Pattern PAGE = Pattern.compile("(docs/[a-z/-]+\\.md)(?:#([a-z0-9-]+))?");
    private static final Pattern HTTP_ERROR = Pattern.compile("\\b([45]\\d\\d),\\s*\"([a-z_]+)\"");
    private static final Pattern COMMAND_LIST = Pattern.compile("(?m)^Commands:\n(?:  .*\n)+");
    private static final Pattern COMMAND_NAMES = Pattern.compile("(?m)^  ([a-z-]+(?:, [a-z-]+)*)");
    private static final Pattern USAGE = Pattern.compile("(?m)^Usage: (.*(?:\n {8,}\\S.*)*)\n");
    private static final Pattern PLAIN_OPTIONS = Pattern.compile("( \\[--[^\\[\\] ]+](?= |$))+");
    private static final Pattern OPTION = Pattern.compile("(?m)^( {6}--(?:\\S+, )*\\S+\\s+).*(?:\n {8,}\\S.*)*");
    private static final int HELP_WIDTH = 80;

    @ParameterizedTest
    @CsvSource({
        "README.md, server, EmbeddingExample",
        "docs/guide/library.md, server, TypedBank",
        "docs/guide/library.md, server, TypedHolds",
        "docs/reference/byte-states.md, server, Prices",
        "docs/reference/byte-states.md, raft, Payments",
        "docs/reference/library-reference.md, raft, OrderNumbers",
        "docs/reference/many-groups.md, server, ManyGroupsExample",
    })
    void theExamplesAreThoseThatCompile(String document, String module, String type) {
        List<String> source = Repository.lines(module + "/src/test/java/io/balsa/" + module + "/" + type + ".java");
        List<String> example = source.subList(
                indexOf(source, "// The example begins here.") + 1, indexOf(source, "// The example ends here."));
        // The formatter breaks lines of sources at places that are bad for readers.
        assertThat(withoutSpace(Repository.lines(document))).contains(withoutSpace(example));
    }

    @Test
    void theFirstExampleOfAStateSavesALargeValue() throws IOException {
        Prices written = new Prices();
        String price = "tea=" + "9".repeat(70_000);
        written.apply(price.getBytes(StandardCharsets.UTF_8));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        written.writeState(new DataOutputStream(snapshot));
        Prices read = new Prices();
        read.readState(new DataInputStream(new ByteArrayInputStream(snapshot.toByteArray())));
        assertThat(read.apply("tea=1".getBytes(StandardCharsets.UTF_8)))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("was " + price);
    }

    private static String withoutSpace(List<String> lines) {
        return String.join("", lines).replaceAll("\\s+", "");
    }

    @Test
    void theExampleOfATestIsTheOneThatRuns() {
        List<String> source = Repository.lines("verification/testing/src/test/java/io/balsa/testing/OrdersTest.java");
        assertThat(Repository.lines("docs/guide/embedding.md"))
                .containsSequence(source.subList(
                        indexOf(source, "// docs/guide/embedding.md begins here.") + 1,
                        indexOf(source, "// docs/guide/embedding.md ends here.")));
    }

    @Test
    void theCommandReferenceMatchesTheHelp() throws IOException {
        List<String> reference = Repository.lines("docs/reference/commands.md");
        List<String> actual = new ArrayList<>(reference.subList(0, reference.indexOf("## balsa")));
        List<String> help = new ArrayList<>();
        describe(Balsa.commandLine(), help);
        List<String> shared = clientOptionsAt(help, help.indexOf(CommandHelp.CLIENT_OPTIONS_HEADING));
        for (int start; (start = help.indexOf(CommandHelp.CLIENT_OPTIONS_HEADING)) >= 0; ) {
            List<String> repeated = clientOptionsAt(help, start);
            // `kv export` has no --output.
            assertThat(shared).containsSubsequence(repeated);
            help.subList(start - 1, start + repeated.size()).clear();
        }
        int sharedStart = actual.indexOf(CommandHelp.CLIENT_OPTIONS_HEADING);
        actual.subList(
                        sharedStart,
                        sharedStart + clientOptionsAt(actual, sharedStart).size())
                .clear();
        actual.addAll(sharedStart, shared);
        String text = withShortUsage(withoutSummaries(String.join("\n", help) + "\n"));
        actual.addAll(withoutRepeatedOptions(text).lines().toList());
        Path written = Files.write(Path.of("target", "commands.md"), actual);
        assertThat(reference)
                .as("docs/reference/commands.md; its right content is in server/%s", written)
                .containsExactlyElementsOf(actual);
    }

    /** Reduces each list of commands to their names, since the section of a command has its summary. */
    private static String withoutSummaries(String help) {
        return COMMAND_LIST.matcher(help).replaceAll(list -> {
            Stream<String> names = COMMAND_NAMES.matcher(list.group()).results().map(command -> command.group(1));
            return wrap("Commands:", names.map(name -> name.replace(", ", "|")));
        });
    }

    /** Keeps only the options in a usage line that are required, repeatable or exclusive; the list has all. */
    private static String withShortUsage(String help) {
        return USAGE.matcher(help).replaceAll(usage -> {
            String line = usage.group(1).replaceAll("\\s+", " ");
            String[] words = PLAIN_OPTIONS
                    .matcher(PLAIN_OPTIONS.matcher(line).replaceFirst(" [OPTIONS]"))
                    .replaceAll("")
                    .split(" ");
            return Matcher.quoteReplacement(wrap("Usage:", Stream.of(words)));
        });
    }

    private static String wrap(String label, Stream<String> words) {
        StringBuilder text = new StringBuilder(label);
        words.forEach(word -> {
            boolean fits = text.length() - text.lastIndexOf("\n") + word.length() <= HELP_WIDTH;
            text.append(fits ? " " : "\n  ").append(word);
        });
        return text + "\n";
    }

    /** Replaces the description of an option by the name of an earlier command that has the same one. */
    private static String withoutRepeatedOptions(String help) {
        Map<String, String> firstCommands = new HashMap<>();
        return OPTION.matcher(help).replaceAll(option -> {
            int heading = help.lastIndexOf("\n## ", option.start()) + 1;
            String command = help.substring(heading, help.indexOf('\n', heading));
            String first = firstCommands.putIfAbsent(option.group().replaceAll("\\s+", " "), command);
            return Matcher.quoteReplacement(
                    first == null ? option.group() : option.group(1) + first.replace("## balsa ", "See `") + "`.");
        });
    }

    private static List<String> clientOptionsAt(List<String> lines, int heading) {
        return lines.stream()
                .skip(heading)
                .takeWhile(line -> !line.equals("```"))
                .toList();
    }

    @Test
    void helpFitsIntoEightyColumns() {
        List<String> help = new ArrayList<>();
        describe(Balsa.commandLine(), help);
        assertThat(help).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(HELP_WIDTH));
    }

    @ParameterizedTest
    @MethodSource("documents")
    void linksLeadSomewhere(String document) {
        for (String line : Repository.lines(document)) {
            Matcher link = LINK.matcher(line);
            while (link.find()) {
                Path directory = Path.of("/" + document).getParent();
                String target = link.group(1).isEmpty()
                        ? document
                        : directory
                                .resolve(link.group(1))
                                .normalize()
                                .toString()
                                .substring(1);
                assertThat(Repository.file(target))
                        .as("%s links to %s", document, link.group(1))
                        .exists();
                if (link.group(2) != null) {
                    assertThat(anchors(target))
                            .as("%s links to %s", document, target)
                            .contains(link.group(2));
                }
            }
        }
    }

    @Test
    void messagesAlertsAndJavadocNamePagesThatExist() throws IOException {
        List<MatchResult> pages = new ArrayList<>();
        for (String directory : List.of(
                "raft/src/main",
                "statemachine/src/main",
                "lock/src/main",
                "discovery/src/main",
                "cap/src/main",
                "transaction/src/main",
                "integrations/spring-boot-starter/src/main",
                "server/src/main",
                "server/src/dist",
                "deploy")) {
            pages.addAll(matchesIn(directory, PAGE));
        }
        assertThat(pages).hasSizeGreaterThan(10).allSatisfy(page -> {
            assertThat(Repository.file(page.group(1))).exists();
            if (page.group(2) != null) {
                assertThat(anchors(page.group(1))).contains(page.group(2));
            }
        });
    }

    @Test
    void theTableOfHttpErrorsHasEachStatusAndCode() throws IOException {
        List<String> rows = Repository.lines("docs/reference/http-api.md").stream()
                .filter(line -> line.matches("\\| \\d{3}[, ].*"))
                .toList();
        assertThat(matchesIn("server/src/main/java/io/balsa/server/http", HTTP_ERROR))
                .hasSizeGreaterThan(10)
                .allSatisfy(error -> assertThat(rows)
                        .as("the row for %s", error.group())
                        .anyMatch(row -> row.contains(error.group(1)) && row.contains("`" + error.group(2) + "`")));
    }

    @Test
    void theCommandsWithAClassArchiveAreThoseOfTheLauncher() throws IOException {
        String launcher = Files.readString(Repository.file("server/src/dist/lib/java.sh"));
        List<String> commands = Pattern.compile("([a-z/* |]+)\\) archive=\\$client_archive")
                .matcher(launcher)
                .results()
                .flatMap(line -> Stream.of(line.group(1).strip().split(" \\| ")))
                .map(pattern -> pattern.replace("/*", "").replace('/', ' '))
                .toList();
        String manual = Files.readString(Repository.file("docs/operations/operations.md"));
        assertThat(commands).contains("kv", "backup save").allSatisfy(command -> assertThat(
                        manual.substring(manual.indexOf("## Command start-up time")))
                .contains("`" + command + "`"));
    }

    private static List<MatchResult> matchesIn(String directory, Pattern pattern) throws IOException {
        List<MatchResult> matches = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Repository.file(directory))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                // Latin-1 decodes binary files too.
                pattern.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .results()
                        .forEach(matches::add);
            }
        }
        return matches;
    }

    /** The anchors that GitHub makes of the headings. */
    private static List<String> anchors(String document) {
        return Repository.lines(document).stream()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("^#+ ", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .toList();
    }

    static Stream<String> documents() throws IOException {
        try (Stream<Path> docs = Files.walk(Repository.file("docs"))) {
            List<String> found = docs.map(path -> "docs/"
                            + Repository.file("docs")
                                    .relativize(path)
                                    .toString()
                                    .replace(File.separatorChar, '/'))
                    .filter(path -> path.endsWith(".md"))
                    .sorted()
                    .toList();
            return Stream.concat(
                    Stream.of(
                            "README.md",
                            "ARCHITECTURE.md",
                            "CHANGELOG.md",
                            "CONTRIBUTING.md",
                            "SECURITY.md",
                            "examples/README.md",
                            "examples/spring-boot/README.md"),
                    found.stream());
        }
    }

    private static void describe(CommandLine command, List<String> lines) {
        if (!lines.isEmpty() && !lines.get(lines.size() - 1).isEmpty()) {
            lines.add("");
        }
        lines.add("## " + command.getCommandSpec().qualifiedName());
        lines.add("");
        lines.add("```");
        lines.addAll(command.getUsageMessage().lines().toList());
        lines.add("```");
        command.getSubcommands().values().stream().distinct().forEach(subcommand -> describe(subcommand, lines));
    }

    private static int indexOf(List<String> lines, String text) {
        return lines.stream().map(String::strip).toList().indexOf(text);
    }
}
